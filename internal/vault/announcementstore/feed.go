package announcementstore

import (
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
)

// Feed is for a loop that looks for due announcements. It decrypts them only after a record has changed. The zero value is ready to use,
// by one goroutine and with one vault.
type Feed struct {
	revision uint64
	all      []Announcement
}

// Due returns the announcements that attendees may see now, newest first. It fails with [vault.ErrRetry] while this gateway may have
// missed a withdrawal.
func (f *Feed) Due(v *vault.Vault, now fact.UnixMilli) ([]Announcement, error) {
	if err := v.Fresh(0); err != nil {
		return nil, err
	}
	var revision uint64
	v.Read(func(view vault.View) { revision = view.LastRevision(Prefix) })
	if revision != f.revision {
		all, err := List(v)
		if err != nil {
			return nil, err
		}
		f.revision, f.all = revision, all
	}
	return slices.DeleteFunc(slices.Clone(f.all), func(a Announcement) bool { return a.Pending(now) }), nil
}
