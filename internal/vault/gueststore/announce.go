package gueststore

// IsAnnounceable reports whether announcements may go to the address on the guest's invitation. Joining does not settle a doubt about the
// ticket or the address, because the link may have reached the guest in another way.
func (g Guest) IsAnnounceable(address string) bool {
	if g.Cancelled || g.Void || g.Record.GetWithheld() || g.Link().GetDoubtful() {
		return false
	}
	if g.Joined { // the code, with which a released address is compared, is deleted
		return !g.Record.GetUnconfirmed()
	}
	return g.IsConfirmed(address)
}
