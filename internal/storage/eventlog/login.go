package eventlog

import (
	"errors"
	"fmt"
	"log/slog"
	"net/url"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nkeys"

	"pinfold/internal/input/text"
	"pinfold/internal/platform/file"
)

// Login is how a process proves to NATS who it is, and knows that it is NATS. The zero Login proves nothing, and is for
// servers that ask for nothing.
type Login struct {
	// Key is a file with the seed of a user's nkey, "" = none. Who has one hears an inbox of his own, which is named after the
	// public key: _INBOX_<key>. The user needs no other subscription.
	Key string
	// CA is a file with the authorities that sign for the servers, in PEM, which is read again at each connection. With it
	// no server is talked to in plain text; "" = those of this machine, where a server asks for TLS.
	CA string
}

// Connect connects to the NATS servers at the URLs, which are separated by commas. With wait, it returns before there is
// a connection if none of them can be reached, or refuses the login, and goes on trying; what is wrong is logged. The
// error never holds the URLs, in which a password may be; it is one of ReadKey where the files are no good.
//
// A connection that was lost is made again for as long as it takes, also where a login is refused. Nothing is sent behind
// the caller's back: what is published while there is no connection fails. See UntilClosed for the rest.
func (l Login) Connect(urls, name string, wait bool, logger *slog.Logger) (*nats.Conn, error) {
	proven, err := l.options()
	if err != nil {
		return nil, err
	}
	nc, err := nats.Connect(urls, append(append(options(name, logger), nats.RetryOnFailedConnect(wait)), proven...)...)
	if bad, ok := errors.AsType[*url.Error](err); ok {
		err = bad.Err
	}
	return nc, err
}

func (l Login) options() (list []nats.Option, err error) {
	if l.Key != "" {
		pair, err := ReadKey(l.Key)
		if err != nil {
			return nil, err
		}
		public, err := pair.PublicKey()
		if err != nil {
			return nil, err
		}
		list = append(list, nats.Nkey(public, pair.Sign), nats.CustomInboxPrefix("_INBOX_"+public))
	}
	if l.CA != "" {
		list = append(list, nats.RootCAs(l.CA))
	}
	return list, nil
}

// maxSeed bounds the file of a seed, in bytes.
const maxSeed = 4 << 10

// ReadKey reads the nkey of a user of NATS from the file with its seed. The errors are those of file.ReadPrivate, and that the
// file holds no such seed.
func ReadKey(path string) (nkeys.KeyPair, error) {
	saved, err := file.ReadPrivate(path, maxSeed)
	if err != nil {
		return nil, err
	}
	pair, err := nkeys.ParseDecoratedUserNKey(text.Tidy(saved))
	if err != nil {
		return nil, fmt.Errorf("%s: want a NATS user nkey seed, which starts with SU", path)
	}
	return pair, nil
}
