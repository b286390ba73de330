package witness

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
)

// Witness is a server that cosigns checkpoints.
type Witness struct {
	URL string // the submission prefix, without a final slash
	Key Key
}

// List is the witnesses of a gateway.
type List []Witness

// maxWitnesses keeps a checkpoint well below the 100 signatures that a signed note may have.
const maxWitnesses = 32

const listForm = "want URL=KEY, as in https://witness.example.org=name+hash+key"

// UnmarshalText adds witnesses in the form URL=KEY, separated by commas or white space. A comma or white space may also replace the =.
func (l *List) UnmarshalText(text []byte) error {
	for fields := split(string(text)); len(fields) > 0; {
		address, key, joined := strings.Cut(fields[0], "=")
		if fields[0] = key; !joined || key == "" {
			fields = fields[1:]
		}
		w, err := at(address)
		if err != nil {
			return err
		}
		if len(fields) == 0 {
			return fmt.Errorf("the witness's verifier key is missing: %s", listForm)
		}
		var used int
		if w.Key, used, err = nextKey(fields); err != nil {
			return err
		}
		if err := l.add(w); err != nil {
			return err
		}
		fields = fields[used:]
	}
	return nil
}

// at returns a witness with this URL. Its error omits the text, which may contain a password.
func at(address string) (Witness, error) {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || strings.ContainsAny(address, "?#") {
		return Witness{}, errors.New("the witness's URL must come first, start with https:// or http://, and have no query: " + listForm)
	}
	return Witness{URL: strings.TrimRight(strings.TrimSuffix(strings.TrimRight(address, "/"), addCheckpointPath), "/")}, nil
}

func (l *List) add(w Witness) error {
	i := slices.IndexFunc(*l, func(other Witness) bool { return other.Key.public == w.Key.public || other.Key.Name() == w.Key.Name() })
	switch {
	case i >= 0 && (*l)[i].URL == w.URL && (*l)[i].Key.String() == w.Key.String():
		return nil
	case i >= 0:
		return fmt.Errorf("witness %.80q has the same name or key as an earlier one: give each witness once", w.Key.Name())
	case len(*l) == maxWitnesses:
		return fmt.Errorf("too many witnesses: want at most %d", maxWitnesses)
	}
	*l = append(*l, w)
	return nil
}

// String returns the list as UnmarshalText reads it.
func (l List) String() string {
	texts := make([]string, len(l))
	for i, w := range l {
		texts[i] = w.URL + "=" + w.Key.String()
	}
	return strings.Join(texts, ",")
}
