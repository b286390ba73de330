//go:build docker

package kubernetes_test

import (
	"archive/tar"
	"bytes"
	"cmp"
	"crypto/rand"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// timeout ends a wait that hangs.
const timeout = 3 * time.Minute

// node runs pods as Docker containers, from the images of `make image`, with the volumes, users and DNS names that Kubernetes would
// give them. Unlike Kubernetes, it never restarts a container. It does not enforce network policies.
type node struct {
	t          *testing.T
	name       string // of the network, the volume and the containers' label
	root       string // of the volume, on the Docker host
	services   map[string]*corev1.Service
	configMaps map[string]map[string]string
	secrets    map[string]map[string][]byte
}

// pod is a pod of the manifests with its own name, such as nats-0.
type pod struct {
	corev1.PodSpec
	name    string
	dnsName string // empty if other pods cannot resolve it before it is ready
}

func newNode(t *testing.T, all []runtime.Object, secrets map[string]map[string][]byte) *node {
	n := &node{
		t: t, name: "pinfold-kubernetes-" + strings.ToLower(rand.Text()[:8]),
		services: map[string]*corev1.Service{}, configMaps: map[string]map[string]string{}, secrets: secrets,
	}
	for _, object := range all {
		switch o := object.(type) {
		case *corev1.Service:
			n.services[o.Name] = o
		case *corev1.ConfigMap:
			n.configMaps[o.Name] = o.Data
		}
	}
	n.docker("network", "create", n.name)
	t.Cleanup(func() { n.docker("network", "rm", n.name) })
	n.docker("volume", "create", n.name)
	t.Cleanup(func() { n.docker("volume", "rm", n.name) })
	n.root = n.docker("volume", "inspect", "--format={{.Mountpoint}}", n.name)
	t.Cleanup(n.removeContainers)
	n.docker("create", "--name="+n.name, "--label="+n.name, "--volume="+n.name+":/volumes", image("pinfold")) // the target of docker cp
	return n
}

func image(name string) string { return name + ":" + cmp.Or(os.Getenv("TAG"), "latest") }

func (n *node) removeContainers() {
	names := strings.Fields(n.docker("ps", "--all", "--filter=label="+n.name, "--format={{.Names}}"))
	if n.t.Failed() {
		for _, name := range names {
			log, _ := exec.Command("docker", "logs", "--tail=15", name).CombinedOutput()
			n.t.Logf("%s:\n%s", name, log)
		}
	}
	if len(names) > 0 {
		n.docker(append([]string{"rm", "--force"}, names...)...)
	}
}

// docker runs a Docker command and returns its standard output.
func (n *node) docker(args ...string) string {
	n.t.Helper()
	return n.dockerWith(nil, args...)
}

func (n *node) dockerWith(stdin io.Reader, args ...string) string {
	n.t.Helper()
	var stderr bytes.Buffer
	cmd := exec.Command("docker", args...)
	cmd.Stdin, cmd.Stderr = stdin, &stderr
	out, err := cmd.Output()
	if err != nil {
		n.t.Fatalf("docker %q: %v: %s%s", args, err, out, &stderr)
	}
	return strings.TrimSpace(string(out))
}

// volumeDir returns the directory of one of the pod's volumes, and its Secret if it has one.
func (p pod) volumeDir(name string) (string, *corev1.SecretVolumeSource) {
	for _, v := range p.Volumes {
		if v.Name == name && v.PersistentVolumeClaim != nil {
			return v.PersistentVolumeClaim.ClaimName, nil
		}
		if v.Name == name {
			return name + "-" + p.name, v.Secret
		}
	}
	return name + "-" + p.name, nil // from a claim template
}

// provision creates the volumes of all pods. As with the kubelet, they belong to root and the pod's fsGroup, and a Secret's files are
// links through ..data.
func (n *node) provision(pods []pod) {
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	for _, p := range pods {
		add := func(h tar.Header, data []byte) {
			h.Gid, h.Size = int(*p.SecurityContext.FSGroup), int64(len(data))
			if err := w.WriteHeader(&h); err != nil {
				n.t.Fatal(err)
			}
			if _, err := w.Write(data); err != nil {
				n.t.Fatal(err)
			}
		}
		for _, mount := range p.Containers[0].VolumeMounts {
			dir, secret := p.volumeDir(mount.Name)
			if secret == nil {
				add(tar.Header{Typeflag: tar.TypeDir, Name: dir, Mode: 0o2775}, nil)
				continue
			}
			const version = "..2026_01_01_00_00_00.1"
			mode := int64(*cmp.Or(secret.DefaultMode, new(corev1.SecretVolumeSourceDefaultMode))) | 0o440
			add(tar.Header{Typeflag: tar.TypeDir, Name: dir, Mode: 0o3777}, nil)
			add(tar.Header{Typeflag: tar.TypeDir, Name: path.Join(dir, version), Mode: 0o2755}, nil)
			add(tar.Header{Typeflag: tar.TypeSymlink, Name: path.Join(dir, "..data"), Linkname: version}, nil)
			for key, data := range n.secrets[secret.SecretName] {
				add(tar.Header{Name: path.Join(dir, version, key), Mode: mode}, data)
				add(tar.Header{Typeflag: tar.TypeSymlink, Name: path.Join(dir, key), Linkname: "..data/" + key}, nil)
			}
		}
	}
	if err := w.Close(); err != nil {
		n.t.Fatal(err)
	}
	n.dockerWith(&archive, "cp", "-", n.name+":/volumes")
}

func (n *node) environment(p pod, c corev1.Container) map[string]string {
	env := map[string]string{}
	for _, from := range c.EnvFrom {
		maps.Copy(env, n.configMaps[from.ConfigMapRef.Name])
	}
	for _, v := range c.Env {
		switch from := v.ValueFrom; {
		case from == nil:
			env[v.Name] = v.Value
		case from.ConfigMapKeyRef != nil:
			env[v.Name] = n.configMaps[from.ConfigMapKeyRef.Name][from.ConfigMapKeyRef.Key]
		case from.FieldRef != nil && from.FieldRef.FieldPath == "metadata.name":
			env[v.Name] = p.name
		default:
			n.t.Fatalf("%s: the test does not support the source of %s", p.name, v.Name)
		}
	}
	return env
}

// network returns the options that attach a container to the test's network. Unknown names fail without reaching an outside resolver.
func (n *node) network() []string {
	return []string{"--label=" + n.name, "--network=" + n.name, "--dns=127.0.0.1", "--pull=never"}
}

// options translates a container into arguments for docker run or docker create.
func (n *node) options(p pod, c corev1.Container) []string {
	user := p.SecurityContext
	args := append(n.network(), "--name="+n.container(p, c), "--hostname="+p.name, "--read-only", "--cap-drop=ALL", "--security-opt=no-new-privileges",
		fmt.Sprintf("--user=%d:%d", *user.RunAsUser, *user.RunAsGroup), fmt.Sprint("--group-add=", *user.FSGroup),
		fmt.Sprint("--memory=", c.Resources.Limits.Memory().Value()), "--workdir="+c.WorkingDir)
	if p.dnsName != "" {
		args = append(args, "--network-alias="+p.dnsName)
	}
	var references []string
	for name, value := range n.environment(p, c) {
		args = append(args, "--env="+name+"="+value)
		references = append(references, "$("+name+")", value)
	}
	expand := strings.NewReplacer(references...).Replace
	for _, m := range c.VolumeMounts {
		dir, _ := p.volumeDir(m.Name)
		source := path.Join(n.root, dir, m.SubPath, expand(m.SubPathExpr))
		args = append(args, fmt.Sprintf("--mount=type=bind,source=%s,target=%s,readonly=%t", source, m.MountPath, m.ReadOnly))
	}
	line := slices.Concat(c.Command, c.Args)
	if len(c.Command) > 0 {
		args, line = append(args, "--entrypoint="+line[0]), line[1:]
	}
	args = append(args, image(c.Image))
	for _, arg := range line {
		args = append(args, expand(arg))
	}
	return args
}

func (n *node) container(p pod, c corev1.Container) string {
	return n.name + "-" + p.name + "-" + c.Name
}

// complete runs a job's containers in order. Each must succeed.
func (n *node) complete(p pod) {
	n.t.Helper()
	for _, c := range slices.Concat(p.InitContainers, p.Containers) {
		n.docker(append([]string{"run"}, n.options(p, c)...)...)
	}
}

// start starts the pods concurrently.
func (n *node) start(pods []pod) {
	start := []string{"start"}
	for _, p := range pods {
		start = append(start, n.docker(append([]string{"create"}, n.options(p, p.Containers[0])...)...))
	}
	n.docker(start...)
}

// address returns the address of a pod's port. It fails the test if the pod has exited.
func (n *node) address(p pod, port intstr.IntOrString) string {
	n.t.Helper()
	c := p.Containers[0]
	ip := n.docker("inspect", "--format={{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}", n.container(p, c))
	if net.ParseIP(ip) == nil {
		n.t.Fatalf("%s has exited", p.name)
	}
	for _, named := range c.Ports {
		if port.Type == intstr.String && named.Name == port.StrVal {
			port = intstr.FromInt32(named.ContainerPort)
		}
	}
	return net.JoinHostPort(ip, port.String())
}

// probe runs a probe once. As with the kubelet, network probes come from outside the pod.
func (n *node) probe(p pod, probe *corev1.Probe) error {
	switch {
	case probe.Exec != nil:
		out, err := exec.Command("docker", append([]string{"exec", n.container(p, p.Containers[0])}, probe.Exec.Command...)...).CombinedOutput()
		if err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	case probe.TCPSocket != nil:
		conn, err := net.DialTimeout("tcp", n.address(p, probe.TCPSocket.Port), timeout)
		if err != nil {
			return err
		}
		return conn.Close()
	}
	_, err := n.get(p, probe.HTTPGet)
	return err
}

func (n *node) get(p pod, action *corev1.HTTPGetAction) (string, error) {
	client := http.Client{Timeout: timeout, Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := client.Get("http://" + n.address(p, action.Port) + action.Path)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", response.Status, body)
	}
	return string(body), err
}

// await waits until check succeeds.
func (n *node) await(what string, check func() error) {
	n.t.Helper()
	deadline := time.After(timeout)
	for err := check(); err != nil; err = check() {
		select {
		case <-deadline:
			n.t.Fatalf("%s: %v", what, err)
		case <-time.After(200 * time.Millisecond):
		}
	}
}
