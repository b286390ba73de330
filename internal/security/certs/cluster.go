package certs

import (
	"bytes"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"text/template"
	"time"

	"github.com/nats-io/nkeys"

	"pinfold/deploy"
	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/file"
	"pinfold/internal/storage/eventlog"
)

// Cluster is what certificates and the configuration of NATS are made for.
type Cluster struct {
	Games string
	Epoch uint32   // of the log: 1, and one more after each restore
	Hosts []string // names and addresses under which phones and apps reach the gateways
	Nodes []string // names or addresses under which everybody reaches the NATS servers, one of each
}

// Made is what Make did. Files are named as in its folder, and in the order of the alphabet.
type Made struct {
	Written []string
	Kept    []string  // were there, and stay as they are
	Ends    time.Time // when the first certificate does
}

// The files with the seeds of NATS users, in folders that are named after them.
const (
	logSeed   = "nats.nk"  // at the log
	vaultSeed = "vault.nk" // at the vault
)

// user is one of NATS.
type user struct {
	Name     string
	Key      string        // public
	Families []fact.Family // of facts that it writes
}

// accounts are those of NATS: deploy/nats/accounts.conf says what each user may do.
type accounts struct {
	Cluster
	Gateway, Auditor user
	Folds            []user
	Vault            []user

	Restore, RestoreVault user // who restores, in either account
}

var hostPattern = regexp.MustCompile(`^(\*\.)?([A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?\.)*[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?$`)

// check returns an error that names what of the cluster is wrong.
func (c Cluster) check() error {
	if err := eventlog.CheckGames(c.Games); err != nil {
		return err
	}
	if c.Epoch == 0 {
		return errors.New("epoch 0: want 1 or more")
	}
	if len(c.Hosts) == 0 || len(c.Nodes) == 0 {
		return errors.New("want at least one gateway host name and one NATS server name")
	}
	for i, h := range slices.Concat(c.Hosts, c.Nodes) {
		ip, err := netip.ParseAddr(h)
		if err != nil && (len(h) > 253 || !hostPattern.MatchString(h) || i >= len(c.Hosts) && h[0] == '*') || ip.Zone() != "" {
			return fmt.Errorf("host %.80q: want a host name or IP address, without a port", h)
		}
	}
	for i, n := range c.Nodes {
		if slices.Contains(c.Nodes[:i], n) {
			return fmt.Errorf("NATS server %s is listed twice: list each server once", n)
		}
	}
	return nil
}

// Make makes in the folder what it lacks of all that a cluster needs, in a folder for each service and each NATS server: keys,
// certificates, users of NATS and its configuration. Nothing that is there changes; with renew, certificates and
// configuration are made anew, for the same keys, so that they can be exchanged one after another while all runs.
func (c Cluster) Make(path string, renew bool, now time.Time) (Made, error) {
	if err := c.check(); err != nil {
		return Made{}, err
	}
	if err := os.MkdirAll(path, 0o700); err != nil {
		return Made{}, err
	}
	if err := file.CheckPrivateFolder(path); err != nil {
		return Made{}, err
	}
	f := &folder{path: path, renew: renew, now: now, Made: Made{Written: []string{}, Kept: []string{}}}
	a, err := openAuthority(f, c.Games)
	if err != nil {
		return Made{}, err
	}
	for _, service := range []string{Gateway, "tap", "rewards", "steps"} {
		var hosts []string // the others are known by their URI
		if service == Gateway {
			hosts = c.Hosts
		}
		if _, err := a.issue(service, service, hosts); err != nil {
			return Made{}, err
		}
	}
	err = c.makeNATS(a)
	slices.Sort(f.Written)
	slices.Sort(f.Kept)
	return f.Made, err
}

// makeNATS makes the users of NATS, and its servers.
func (c Cluster) makeNATS(a *authority) error {
	who := accounts{
		Cluster: c,
		Gateway: user{Name: Gateway, Families: []fact.Family{fact.Roster, fact.Clock, fact.Tap, fact.Step, fact.Wearer}},
		Auditor: user{Name: "auditor"},
		Folds: []user{
			{Name: "tap", Families: []fact.Family{fact.Friendship}},
			{Name: "rewards", Families: []fact.Family{fact.Award}},
			{Name: "steps", Families: []fact.Family{fact.Goal}},
		},
		Vault:   []user{{Name: Gateway}, {Name: "keeper"}},
		Restore: user{Name: "restore"}, RestoreVault: user{Name: "restore"},
	}
	seeds := map[*user]string{&who.Gateway: logSeed, &who.Auditor: logSeed, &who.Restore: logSeed, &who.RestoreVault: vaultSeed}
	for i := range who.Folds {
		seeds[&who.Folds[i]] = logSeed
	}
	for i := range who.Vault {
		seeds[&who.Vault[i]] = vaultSeed
	}
	for u, seed := range seeds {
		var err error
		if u.Key, err = a.user(u.Name, seed); err != nil {
			return err
		}
	}
	for _, folder := range []string{who.Auditor.Name, "keeper", who.Restore.Name} { // they have no certificate, and so no folder yet that holds it
		if err := a.write(filepath.Join(folder, caFile), 0o644, false, a.text); err != nil {
			return err
		}
	}
	permissions, err := fill("accounts.conf", who)
	if err != nil {
		return err
	}
	return c.makeServers(a, permissions)
}

// makeServers makes the folders of the NATS servers. Each takes for another only who has one of their keys.
func (c Cluster) makeServers(a *authority, permissions []byte) error {
	type node struct {
		Cluster
		Node, Address string
		Routes, Pins  []string
	}
	var all node
	for _, n := range c.Nodes {
		public, err := a.issue(nodeFolder(n), "nats", []string{n})
		if err != nil {
			return err
		}
		der, err := x509.MarshalPKIXPublicKey(public)
		if err != nil {
			return err
		}
		pin := sha256.Sum256(der)
		all.Pins = append(all.Pins, hex.EncodeToString(pin[:]))
		all.Routes = append(all.Routes, net.JoinHostPort(n, "6222"))
	}
	for i, n := range c.Nodes {
		own, err := fill("nats.conf", node{c, n, all.Routes[i], all.Routes, all.Pins})
		if err != nil {
			return err
		}
		for name, text := range map[string][]byte{"nats.conf": own, "accounts.conf": permissions} {
			if err := a.write(filepath.Join(nodeFolder(n), name), 0o644, true, text); err != nil {
				return err
			}
		}
	}
	return nil
}

func nodeFolder(node string) string { return filepath.Join("nats", node) }

// fill fills in a template of the configuration.
func fill(name string, with any) ([]byte, error) {
	t, err := template.ParseFS(deploy.NATS, "nats/"+name)
	if err != nil {
		return nil, err
	}
	var text bytes.Buffer
	err = t.Execute(&text, with)
	return text.Bytes(), err
}

// user returns the public key of a user of NATS, whose seed is made where there is none.
func (f *folder) user(folder, name string) (public string, err error) {
	if err := os.MkdirAll(filepath.Join(f.path, folder), 0o700); err != nil {
		return "", err
	}
	pair, err := nkeys.CreateUser()
	if err != nil {
		return "", err
	}
	seed, err := pair.Seed()
	if err != nil {
		return "", err
	}
	name = filepath.Join(folder, name)
	if err := f.write(name, 0o600, false, append(seed, '\n')); err != nil {
		return "", err
	}
	pair, err = eventlog.ReadKey(filepath.Join(f.path, name)) // it may have been there
	if err != nil {
		return "", err
	}
	return pair.PublicKey()
}
