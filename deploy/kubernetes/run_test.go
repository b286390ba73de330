//go:build docker

package kubernetes_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// publicHost is the placeholder in the manifests. The test never resolves it.
const publicHost = "games.example.org"

// TestRun follows the steps in docs/operations/deploy.md with the manifests' own containers, then taps through each gateway and runs
// the CronJobs.
func TestRun(t *testing.T) {
	all := objects(t)
	certificate := publicCertificate(t)
	n := newNode(t, all, map[string]map[string][]byte{publicSecret: certificate})
	var servers []pod
	for _, object := range all {
		if set, ok := object.(*appsv1.StatefulSet); ok {
			for i := range *set.Spec.Replicas {
				p := pod{PodSpec: set.Spec.Template.Spec, name: fmt.Sprint(set.Name, "-", i)}
				if n.services[set.Spec.ServiceName].Spec.PublishNotReadyAddresses {
					p.dnsName = p.name + "." + set.Spec.ServiceName
				}
				servers = append(servers, p)
			}
		}
	}
	templates := pods(t, all)
	job := func(name string) pod { return pod{PodSpec: templates[name].Spec, name: name} }

	n.provision(servers)
	n.complete(job("setup"))
	n.start(servers)
	for _, p := range servers {
		n.await(p.name+": startup probe", func() error { return n.probe(p, p.Containers[0].StartupProbe) })
	}
	for _, p := range servers {
		n.await(p.name+": readiness probe", func() error { return n.probe(p, p.Containers[0].ReadinessProbe) })
	}

	gateways := slices.DeleteFunc(slices.Clone(servers), func(p pod) bool { return p.Containers[0].Name != "gateway" })
	token := n.docker("exec", n.container(gateways[0], gateways[0].Containers[0]),
		"pinfold", "admin", "token", "--role", "register", "--name", "desk-1", "--key", "/secrets/operator.key")
	for _, gateway := range gateways {
		n.await(gateway.name+": connections to the services", func() error {
			state, err := n.get(gateway, gateway.Containers[0].ReadinessProbe.HTTPGet)
			if err == nil && strings.TrimSpace(state) != "ready" {
				return errors.New(state)
			}
			return err
		})
		callFromPage(n, gateway, certificate[corev1.TLSCertKey])
		tap(n, gateway, certificate[corev1.TLSCertKey], token)
	}

	n.complete(job("turn-cards"))
	n.complete(job("turn-tokens"))
	for _, p := range servers {
		if err := n.probe(p, p.Containers[0].LivenessProbe); err != nil {
			t.Errorf("%s: liveness probe: %v", p.name, err)
		}
	}
}

// publicCertificate returns the data of a kubernetes.io/tls Secret. The certificate is its own CA.
func publicCertificate(t *testing.T) map[string][]byte {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		DNSNames: []string{publicHost}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(0, 0, 90),
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	private, err := x509.MarshalECPrivateKey(key) // cert-manager does not default to PKCS #8
	if err != nil {
		t.Fatal(err)
	}
	return map[string][]byte{
		corev1.TLSCertKey:       pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}),
		corev1.TLSPrivateKeyKey: pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: private}),
	}
}

// balanced returns the address to which the load balancer forwards a public port.
func balanced(n *node, gateway pod, port int32) string {
	for _, p := range n.services["gateway"].Spec.Ports {
		if p.Port != port {
			continue
		}
		if p.TargetPort == (intstr.IntOrString{}) {
			p.TargetPort = intstr.FromInt32(port)
		}
		return n.address(gateway, p.TargetPort)
	}
	n.t.Fatalf("the load balancer has no port %d", port)
	return ""
}

// callFromPage makes a call as a page at the public URL does.
func callFromPage(n *node, gateway pod, ca []byte) {
	t := n.t
	origin := n.environment(gateway, gateway.Containers[0])["PINFOLD_PUBLIC_URL"]
	if u, err := url.Parse(origin); err != nil || u.Port() != "" {
		t.Fatalf("public URL %q, %v: want one on port 443", origin, err)
	}
	address, roots := balanced(n, gateway, 443), x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	client := http.Client{Timeout: timeout, Transport: &http.Transport{
		DisableKeepAlives: true,
		TLSClientConfig:   &tls.Config{RootCAs: roots},
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, address)
		},
	}}
	request, err := http.NewRequest(http.MethodPost, origin+"/pinfold.gateway.v1.GatewayService/GetGames", strings.NewReader("{}"))
	if err != nil {
		t.Fatal(err)
	}
	request.Header = http.Header{"Origin": {origin}, "Content-Type": {"application/json"}}
	response, err := client.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		t.Errorf("%s: a call from %s got %s", gateway.name, origin, response.Status)
	}
}

// tap runs `pinfold try` against the gateway's public name and certificate.
func tap(n *node, gateway pod, ca []byte, token string) {
	t, dir := n.t, n.t.TempDir()
	err := errors.Join(os.WriteFile(filepath.Join(dir, "ca.crt"), ca, 0o600), os.WriteFile(filepath.Join(dir, "token"), []byte(token), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	ip, port, _ := net.SplitHostPort(balanced(n, gateway, 7400))
	out := n.docker(slices.Concat([]string{"run"}, n.network(), []string{
		fmt.Sprint("--user=", os.Geteuid()), "--volume=" + dir + ":/desk:ro", "--add-host=" + publicHost + ":" + ip, image("pinfold"),
		"try", "--gateway=" + publicHost + ":" + port, "--ca=/desk/ca.crt", "--token=/desk/token", "--output=json",
	})...)
	if strings.Count(strings.Join(strings.Fields(out), ""), `"friends":1,`) != 2 {
		t.Errorf("%s: want two wearers with one friend each, got %s", gateway.name, out)
	}
}
