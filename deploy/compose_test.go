//go:build docker

package deploy_test

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"

	"pinfold/internal/testkit/porttest"
)

// TestComposeUp follows docs/operations/deploy.md in a fresh copy of the sources, with nothing but Compose. GO_IMAGE names a local Go
// image; without it, tools/go-image creates a stand-in.
func TestComposeUp(t *testing.T) {
	const project = "pinfold-fresh"
	clone, port := t.TempDir(), porttest.Free(t)
	env := append(os.Environ(), "COMPOSE_PROJECT_NAME="+project, "TAG=fresh", "PINFOLD_GUEST_PINS=10", "CLONE="+clone,
		"GO_IMAGE="+cmp.Or(os.Getenv("GO_IMAGE"), "pinfold-go:fresh"), "COMPOSE="+cmp.Or(os.Getenv("COMPOSE"), "docker-compose"),
		"HTTP_1="+port, "HTTP_2="+porttest.Free(t), "GRPC_1="+porttest.Free(t), "GRPC_2="+porttest.Free(t))
	sh := func(dir, script string) string {
		t.Helper()
		var stderr bytes.Buffer
		cmd := exec.Command("bash", "-e", "-o", "pipefail", "-c", script)
		cmd.Dir, cmd.Env, cmd.Stderr = dir, env, &stderr
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%s: %v\n%s%s", script, err, out, &stderr)
		}
		return string(out)
	}
	sh("..", `git ls-files -z --cached --others --exclude-standard | xargs -0 cp --parents --target-directory="$CLONE"`)
	if os.Getenv("GO_IMAGE") == "" {
		sh("..", "tools/go-image $GO_IMAGE")
		t.Cleanup(func() { sh("..", "docker rmi $GO_IMAGE") })
	}
	t.Cleanup(func() { sh(clone, "$COMPOSE down --volumes; docker rmi pinfold:fresh pinfold-nats:fresh") })
	t.Cleanup(func() { // the files belong to the containers' user
		sh(clone, `docker run --rm --pull never --network none --volume "$CLONE:/clone" $GO_IMAGE rm -rf /clone/pinfold-cluster`)
	})
	up := func() { sh(clone, "$COMPOSE up -d; deploy/cluster wait") }
	cli := func(args string) string { return sh(clone, "$COMPOSE run --rm -T cli "+args) }

	up()
	cli("try")
	if code := cli("admin code"); strings.TrimSpace(code) == "" {
		t.Error("no join code")
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(sh(clone, `docker cp "$($COMPOSE ps -q gateway-1)":/certs/ca.crt . >&2; cat ca.crt`)))
	client := http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true}}
	response, err := client.Get("https://localhost:" + port + "/")
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if page, err := io.ReadAll(response.Body); err != nil || !bytes.Contains(page, []byte("<html")) {
		t.Errorf("got %s, %v: want the page", response.Status, err)
	}
	sh(clone, `docker cp "$($COMPOSE ps -q nats-1)":/usr/share/doc/pinfold/LICENSES .; grep -q nats-server LICENSES`)

	token := cli("admin token --role register --name desk-1")
	sh(clone, "$COMPOSE down")
	up()
	env = append(env, "TOKEN="+token)
	sh(clone, `(umask 077; echo "$TOKEN" >desk.token)
		docker run --rm --network ${COMPOSE_PROJECT_NAME}_default --user "$(id -u)" --volume "$CLONE:/desk" --workdir /desk pinfold:fresh \
			try --gateway gateway-2:7400 --ca ca.crt --token desk.token`)
	if status := sh(clone, "$COMPOSE exec -T tap-1 pinfold status; $COMPOSE exec -T tap-2 pinfold status"); !strings.Contains(status, "friendships 2") {
		t.Errorf("want the friendships from before and after the restart, got:\n%s", status)
	}
}
