package servecmd_test

import (
	"path/filepath"
	"strings"
	"testing"

	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/cli/cmdutil"
)

// TestCertificateFlags gives services certificates that are missing, incomplete or another's: each ends before it listens, and
// says what is wrong.
func TestCertificateFlags(t *testing.T) {
	dir := t.TempDir()
	var out, problems strings.Builder
	if code := cli.Run(t.Context(), []string{"certs", "--out", dir, "--host", "localhost", "--node", "nats"}, &out, &problems); code != cmdutil.ExitOK {
		t.Fatalf("exit code %d: %s", code, problems.String())
	}
	if !strings.Contains(out.String(), "kept     0 files") || !strings.Contains(problems.String(), "nats-server -c nats.conf") {
		t.Errorf("it printed %s%s, want what was made, and what to do next", out.String(), problems.String())
	}
	in := func(name ...string) string { return filepath.Join(append([]string{dir}, name...)...) }
	cert := func(of string) []string {
		return []string{"--tls-cert", in(of, "tls.crt"), "--tls-key", in(of, "tls.key")}
	}
	ca := []string{"--tls-ca", in("ca.crt")}
	tap := []string{"tap", "--nats", "nats://127.0.0.1:1", "--data", t.TempDir(), "--admin", "", "--listen", "0.0.0.0:0"}
	gateway := append([]string{"gateway"}, tap[1:]...)
	for name, tt := range map[string]struct {
		args [][]string
		want string
	}{
		"no certificate":               {[][]string{tap}, "only a loopback address such as 127.0.0.1 is allowed without a certificate: --tls-cert"},
		"no key":                       {[][]string{tap, cert("tap")[:2], ca}, "--tls-cert and --tls-key must be given together"},
		"an authority alone":           {[][]string{tap, ca}, "--tls-ca and --public-cert require them"},
		"no authority":                 {[][]string{tap, cert("tap")}, "--tls-ca is missing"},
		"another service's":            {[][]string{tap, cert("steps"), ca}, "is the certificate of pinfold://tokyo2020/steps: want the certificate of pinfold://tokyo2020/tap"},
		"of other Games":               {[][]string{tap, cert("tap"), ca, {"--games", "paris2024"}}, "want the certificate of pinfold://paris2024/tap"},
		"half a public one":            {[][]string{gateway, cert("gateway"), {"--public-cert", in("gateway", "tls.crt")}}, "--public-cert and --public-key must be given together"},
		"no such login":                {[][]string{tap, cert("tap"), ca, {"--nats-key", in("tap", "vault.nk")}}, "vault.nk: no such file"},
		"a login that is none":         {[][]string{tap, cert("tap"), ca, {"--nats-key", in("tap", "tls.key")}}, "want a NATS user nkey seed"},
		"an authority that is none":    {[][]string{{"try", "--ca", in("ca.key")}}, "want certificates in PEM"},
		"certificates without a host":  {[][]string{{"certs", "--out", in("other")}}, "--host"},
		"certificates for a bad host":  {[][]string{{"certs", "--out", in("other"), "--host", "a b"}}, `host "a b"`},
		"certificates for other Games": {[][]string{{"certs", "--out", dir, "--host", "a", "--games", "paris2024"}}, "each Games needs its own CA"},
	} {
		t.Run(name, func(t *testing.T) {
			var args []string
			for _, some := range tt.args {
				args = append(args, some...)
			}
			var out, problems strings.Builder
			if code := cli.Run(t.Context(), args, &out, &problems); code == cmdutil.ExitOK || !strings.Contains(problems.String(), tt.want) {
				t.Errorf("exit code %d, %s, want %q in it", code, problems.String(), tt.want)
			}
		})
	}
}
