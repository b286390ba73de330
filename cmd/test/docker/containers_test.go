//go:build docker

package docker

import (
	"bytes"
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/porttest"
)

// containers are the cluster of docker-compose.yml, under a name and at ports of its own: it can run beside another.
type containers struct {
	name        string // of the project
	gateways    string // addresses
	folder      string // of certificates and secrets
	environment []string
}

// startContainers starts them from the images that `make image` made, and returns when all are healthy. They are gone when the test
// ends. The environment is more of what docker-compose.yml and deploy/cluster go by.
func startContainers(t *testing.T, name string, environment ...string) *containers {
	t.Helper()
	c := &containers{name: name, folder: filepath.Join(t.TempDir(), "cluster")}
	c.environment = append(os.Environ(), "COMPOSE_PROJECT_NAME="+name, "CLUSTER="+c.folder)
	var gateways []string
	for _, port := range []string{"GRPC_1", "GRPC_2", "HTTP_1", "HTTP_2"} {
		free := porttest.Free(t)
		c.environment = append(c.environment, port+"="+free)
		gateways = append(gateways, "127.0.0.1:"+free)
	}
	c.gateways = strings.Join(gateways[:2], ",")
	c.environment = append(c.environment, environment...)
	t.Cleanup(func() { c.script(t, "down") })
	c.script(t, "down") // what a run left that was killed
	c.script(t, "up")
	want := "log: format " + string(cmp.Or(harness.LogFormat(t), "3"))
	if status := docker(t, "exec", c.container(t, "gateway-1"), "pinfold", "status"); !strings.Contains(status, want) {
		t.Fatalf("got the status %s, want %q", status, want)
	}
	return c
}

// script calls deploy/cluster, and returns what it printed.
func (c *containers) script(t *testing.T, args ...string) string {
	t.Helper()
	script := exec.Command(filepath.Join("..", "..", "..", "deploy", "cluster"), args...)
	script.Env = c.environment
	var stdout, stderr bytes.Buffer
	script.Stdout, script.Stderr = &stdout, &stderr
	if err := script.Run(); err != nil {
		said := stderr.String()
		t.Fatalf("deploy/cluster %q: %v: %s", args, err, said[max(0, len(said)-4000):])
	}
	return stdout.String()
}

// services returns the names of all services that have a container, in the order of the alphabet.
func (c *containers) services(t *testing.T) []string {
	t.Helper()
	names := strings.Fields(docker(t, "ps", "--all", "--filter", "label="+projectLabel+c.name, "--format", `{{.Label "com.docker.compose.service"}}`))
	slices.Sort(names)
	return names
}

// container returns the id of the container of a service, for docker.
func (c *containers) container(t *testing.T, service string) string {
	t.Helper()
	id := docker(t, "ps", "--all", "--quiet", "--filter", "label="+projectLabel+c.name, "--filter", "label="+serviceLabel+service)
	if id == "" {
		t.Fatalf("%s has no container", service)
	}
	return id
}

// The labels by which Compose knows its containers.
const (
	projectLabel = "com.docker.compose.project="
	serviceLabel = "com.docker.compose.service="
)

// docker calls docker, and returns what it printed.
func docker(t *testing.T, args ...string) string {
	t.Helper()
	said, err := exec.Command("docker", args...).CombinedOutput()
	if err != nil {
		t.Fatalf("docker %q: %v: %s", args, err, said)
	}
	return strings.TrimSpace(string(said))
}

// dial returns the gateways, as an app has them, and the file of an operator's token.
func (c *containers) dial(t *testing.T) (g *client.Gateway, token string) {
	t.Helper()
	g, err := cmdutil.CAFlag{CA: filepath.Join(c.folder, "certs", "ca.crt")}.Dial(c.gateways)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := g.Close(); err != nil {
			t.Error(err)
		}
	})
	return g, strings.TrimSpace(c.script(t, "token"))
}
