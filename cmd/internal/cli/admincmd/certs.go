package admincmd

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/security/certs"
)

// CertsCommand is "pinfold certs".
type CertsCommand struct {
	Out string `help:"Output directory. Missing files are created and existing files are kept." required:"" type:"path" placeholder:"DIR"`
	clusterFlags
}

// clusterFlags describe the cluster that certificates are created for.
type clusterFlags struct {
	Host  []string `help:"Host names and IP addresses at which phones and apps reach the gateways." required:"" placeholder:"NAME"`
	Node  []string `help:"Host name or IP address of each NATS server." default:"nats-1,nats-2,nats-3" placeholder:"NAME"`
	Games string   `help:"ID of the Games, such as tokyo2020. Use 1 to 32 lowercase letters, digits or hyphens." default:"tokyo2020"`
	Epoch uint32   `help:"Epoch (generation number) of the log. The epoch starts at 1 and increases with each restore from a backup. If the directory already contains a NATS configuration, the default is that configuration's epoch." default:"1"`
	Renew bool     `help:"Regenerate the certificates and the NATS configuration, using the existing keys." env:"-"`
}

// Validate implements kong.Validatable.
func (c clusterFlags) Validate() error {
	if c.Epoch == 0 {
		return errors.New("--epoch=0: want 1 or more")
	}
	return nil
}

// makeCerts creates the missing certificates, logins and NATS configuration in dir.
func (c clusterFlags) makeCerts(s *cmdutil.Env, dir string) (certs.Made, error) {
	if s.Source("epoch") == "default" { // after a restore, epoch 1 would lock the services out of the log
		existing, err := certs.EpochIn(dir)
		if err != nil {
			return certs.Made{}, fmt.Errorf("find the current epoch: %w; pass --epoch", err)
		}
		c.Epoch = max(c.Epoch, existing)
	}
	cluster := certs.Cluster{Games: c.Games, Epoch: c.Epoch, Hosts: c.Host, Nodes: c.Node}
	made, err := cluster.Make(dir, c.Renew, time.Now())
	if err != nil {
		return made, err
	}
	// A container mounts a server's directory read-only and a volume on its store_dir, so that mount point must exist.
	for _, node := range c.Node {
		if err := os.MkdirAll(filepath.Join(dir, "nats", node, "data"), 0o700); err != nil {
			return made, err
		}
	}
	return made, nil
}

func (c *CertsCommand) Run(s *cmdutil.Env) error {
	made, err := c.makeCerts(s, c.Out)
	if err != nil {
		return err
	}
	if s.Output == "json" {
		return s.PrintJSON(map[string]any{"folder": c.Out, "written": made.Written, "kept": made.Kept, "ends": made.Ends.UTC()})
	}
	_, err = fmt.Fprintf(s.Stdout, "folder   %s\nwritten  %d files\nkept     %d files\nends     %s\n",
		c.Out, len(made.Written), len(made.Kept), made.Ends.UTC().Format(time.DateOnly))
	var urls []string
	for _, n := range c.Node {
		urls = append(urls, "nats://"+net.JoinHostPort(n, "4222"))
	}
	_, notNow := fmt.Fprintf(s.Stderr, afterCerts, c.Out, strings.Join(urls, ","), made.Ends.UTC().Format(time.DateOnly))
	return errors.Join(err, notNow)
}

// afterCerts tells an operator what to do with the files.
const afterCerts = `
Copy each directory in %[1]s only to the machine or service that it is named after. Do not deploy ca.key: keep it
offline. The files must belong to the user that runs the service, and private files must have mode 0600.

In each NATS server's directory, run:  nats-server -c nats.conf
In the tap directory (and likewise for rewards and steps), run:
  pinfold tap --listen 0.0.0.0:7401 --tls-cert tls.crt --tls-key tls.key --tls-ca ca.crt \
    --nats %[2]s --nats-key nats.nk --nats-ca ca.crt
Start a gateway the same way, adding --vault-key vault.nk and the service addresses: --tap HOST:7401 and so on.
Give ca.crt to apps and phones (--ca), unless the gateways have a publicly trusted certificate (--public-cert).

Before %[3]s, run this command again with --renew and replace the deployed files. Pinfold reloads them automatically.
Send SIGHUP to each NATS server to make it reload them.
`
