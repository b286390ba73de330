// Package certstest runs real NATS servers with the certificates and configuration that package certs generates, so that tests can check
// authentication and permissions. [Start] starts a cluster.
package certstest

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"pinfold/internal/security/certs"
	"pinfold/internal/storage/eventlog"
)

// Games are those of the cluster.
const Games = "tokyo2020"

// Cluster is one whose NATS servers run until the test ends. Its gateways are localhost.
type Cluster struct {
	Dir     string // as certs.Cluster makes it
	URLs    string // of the servers, as eventlog.Connect takes them
	Servers []*server.Server
}

// Start makes the files, and starts the servers, each at an address of this machine that no other test uses. The test must not
// be parallel: a server finds its files in the folder in which it starts.
func Start(t *testing.T, nodes int) *Cluster {
	t.Helper()
	c := &Cluster{Dir: t.TempDir()}
	made := certs.Cluster{Games: Games, Epoch: 1, Hosts: []string{"localhost", "127.0.0.1"}}
	var urls []string
	for i := range nodes {
		address := fmt.Sprintf("127.%d.%d.%d", 1+os.Getpid()>>8&0x7f, os.Getpid()&0xff, i+1)
		made.Nodes, urls = append(made.Nodes, address), append(urls, "nats://"+address+":4222")
	}
	if _, err := made.Make(c.Dir, false, time.Now()); err != nil {
		t.Fatal(err)
	}
	c.URLs = strings.Join(urls, ",")
	t.Cleanup(func() {
		for _, n := range c.Servers {
			n.Shutdown()
		}
		for _, n := range c.Servers {
			n.WaitForShutdown()
		}
	})
	for _, n := range made.Nodes {
		c.Servers = append(c.Servers, c.start(t, n))
	}
	for _, n := range c.Servers {
		if !n.ReadyForConnections(time.Minute) {
			t.Fatal("a NATS server does not start")
		}
	}
	return c
}

// Reload lets the servers read their configuration again, as on SIGHUP.
func (c *Cluster) Reload(t *testing.T) {
	t.Helper()
	for _, n := range c.Servers {
		o := c.options(t, n.Addr().(*net.TCPAddr).IP.String())
		o.StoreDir = filepath.Dir(n.JetStreamConfig().StoreDir) // to which the server adds a folder
		if err := n.ReloadOptions(o); err != nil {
			t.Fatal(err)
		}
	}
}

// options are those that a server finds in its folder. Only where it listens is other than written.
func (c *Cluster) options(t *testing.T, node string) *server.Options {
	t.Helper()
	t.Chdir(filepath.Join(c.Dir, "nats", node))
	o, err := server.ProcessConfigFile("nats.conf")
	if err != nil {
		t.Fatal(err)
	}
	if !o.SyncAlways || o.Port != 4222 || o.HTTPHost != "127.0.0.1" {
		t.Errorf("got sync %t, port %d, monitor at %s", o.SyncAlways, o.Port, o.HTTPHost)
	}
	o.Host, o.HTTPPort, o.NoSigs, o.NoLog = node, 0, true, true
	if o.Cluster.Port != 0 {
		o.Cluster.Host = node
	}
	return o
}

// start starts a server in its folder, which stores in one of the test's.
func (c *Cluster) start(t *testing.T, node string) *server.Server {
	t.Helper()
	o := c.options(t, node)
	o.StoreDir = t.TempDir()
	n, err := server.NewServer(o)
	if err != nil {
		t.Fatal(err)
	}
	n.Start()
	return n
}

// File returns the path of a file in the folder.
func (c *Cluster) File(name ...string) string {
	return filepath.Join(append([]string{c.Dir}, name...)...)
}

// Login is that of a user, who is named by the folder and the file of the seed; "" = of nobody.
func (c *Cluster) Login(user, seed string) eventlog.Login {
	l := eventlog.Login{CA: c.File("ca.crt")}
	if user != "" {
		l.Key = c.File(user, seed)
	}
	return l
}
