package eventdir

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"path/filepath"

	"pinfold/internal/platform/file"
	"pinfold/internal/storage/eventlog"
)

const serverFile = "pinfold-server.json"

// Server describes how a "pinfold up" was started. Its addresses have the actual ports, also if port 0 was requested.
type Server struct {
	Gateway string `json:"gateway"`
	Admin   string `json:"admin,omitempty"`
	URL     string `json:"url,omitempty"`      // where browsers reach the pages
	TLSCert string `json:"tls_cert,omitempty"` // the gateway's certificate file
	Rules   string `json:"rules,omitempty"`    // the rules file
	// Branding is the absolute path of the branding directory.
	Branding string `json:"branding,omitempty"`
}

// Announce records a server in its data directory. The record stays locked until the result is closed or the process dies, which tells
// commands whether its addresses are current.
func Announce(ctx context.Context, dir string, server Server) (io.Closer, error) {
	previous := Dir{Path: dir}
	previous.readServer()
	server.Rules = cmp.Or(server.Rules, previous.Server.Rules) // only the first start needs --rules
	path := filepath.Join(dir, serverFile)
	write := func(w io.Writer) error { return json.NewEncoder(w).Encode(server) }
	err := file.Replace(path, 0o600, write)
	if file.IsNoSpace(err) { // "pinfold status" needs the record to report the full disk
		err = overwrite(path, write)
	}
	if err != nil {
		return nil, err
	}
	record, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	if err := file.AwaitShared(ctx, record, nil); err != nil {
		return nil, errors.Join(err, record.Close())
	}
	return record, nil
}

// overwrite reuses the space of the previous record. Readers ignore what remains of it after the first JSON value.
func overwrite(path string, write func(io.Writer) error) error {
	record, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return errors.Join(write(record), record.Close())
}

// readServer fills in Server and Running. A missing or corrupt record is not an error, because the next start rewrites it.
func (d *Dir) readServer() {
	record, err := os.Open(filepath.Join(d.Path, serverFile))
	if err != nil {
		d.Running = eventlog.Shared(d.log()) // earlier releases write no record
		return
	}
	defer record.Close()
	if json.NewDecoder(file.Limit(record, serverFile, maxSettings)).Decode(&d.Server) != nil {
		d.Server = Server{}
	}
	if d.Running = file.Lock(record, false) != nil; !d.Running {
		d.Server.Gateway, d.Server.Admin = "", "" // another process may have these ports by now
	}
}

// CheckRunning returns an error, with the remedy, unless a server was using the directory when it was opened.
func (d *Dir) CheckRunning() error {
	if d.Running {
		return nil
	}
	return errors.New("the server of " + d.Path + " is not running: start it with pinfold up --data " + d.Path)
}

// Reachable returns the address at which this machine reaches a listener, which may listen on all interfaces.
func Reachable(listener string) string {
	host, port, err := net.SplitHostPort(listener)
	if ip, notIP := netip.ParseAddr(host); err == nil && notIP == nil && ip.IsUnspecified() {
		return net.JoinHostPort("127.0.0.1", port)
	}
	return listener
}
