// Package kubernetes_test tests the Kubernetes manifests. It checks them against the Kubernetes API types, pinfold's command line and the
// cluster configuration in docker-compose.yml.
package kubernetes_test

import (
	"bufio"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/util/yaml"
	sigsyaml "sigs.k8s.io/yaml"
)

// objects reads all manifests. What Kubernetes does not know, or is there twice, is an error.
func objects(t *testing.T) (all []runtime.Object) {
	t.Helper()
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{
		appsv1.AddToScheme, batchv1.AddToScheme, corev1.AddToScheme, networkingv1.AddToScheme, policyv1.AddToScheme,
	} {
		if err := add(scheme); err != nil {
			t.Fatal(err)
		}
	}
	decoder := serializer.NewCodecFactory(scheme, serializer.EnableStrict).UniversalDeserializer()
	files, err := filepath.Glob("*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("%v, %v: want manifests", files, err)
	}
	for _, name := range files {
		f, err := os.Open(name)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		for documents := yaml.NewYAMLReader(bufio.NewReader(f)); ; {
			text, err := documents.Read()
			if errors.Is(err, io.EOF) {
				break
			}
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			object, _, err := decoder.Decode(text, nil, nil)
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			all = append(all, object)
		}
	}
	return all
}

// pods returns what runs, by the name of what runs it.
func pods(t *testing.T, all []runtime.Object) map[string]corev1.PodTemplateSpec {
	t.Helper()
	found := map[string]corev1.PodTemplateSpec{}
	for _, object := range all {
		switch o := object.(type) {
		case *appsv1.StatefulSet:
			found[o.Name] = o.Spec.Template
		case *batchv1.Job:
			found[o.Name] = o.Spec.Template
		case *batchv1.CronJob:
			found[o.Name] = o.Spec.JobTemplate.Spec.Template
		}
	}
	if want := []string{"gateway", "nats", "rewards", "setup", "steps", "tap", "turn-cards", "turn-tokens"}; !slices.Equal(slices.Sorted(maps.Keys(found)), want) {
		t.Fatalf("got %v, want %v", slices.Sorted(maps.Keys(found)), want)
	}
	return found
}

// TestPolicyTypes checks that each network policy lists the types of its rules. Kubernetes infers the types only when it creates a
// policy, so after an upgrade it would ignore a rule of a new type.
func TestPolicyTypes(t *testing.T) {
	policies := 0
	for _, object := range objects(t) {
		policy, ok := object.(*networkingv1.NetworkPolicy)
		if !ok {
			continue
		}
		policies++
		var want []networkingv1.PolicyType
		if len(policy.Spec.Ingress) > 0 {
			want = append(want, networkingv1.PolicyTypeIngress)
		}
		if len(policy.Spec.Egress) > 0 {
			want = append(want, networkingv1.PolicyTypeEgress)
		}
		if !slices.Equal(policy.Spec.PolicyTypes, want) {
			t.Errorf("policy %s: got the policyTypes %q, want %q", policy.Name, policy.Spec.PolicyTypes, want)
		}
	}
	if policies == 0 {
		t.Error("found no network policy")
	}
}

// TestReferences: what a manifest names is there.
func TestReferences(t *testing.T) {
	all := objects(t)
	runs := pods(t, all)
	selects := func(name string, selector *metav1.LabelSelector) {
		t.Helper()
		matches, err := metav1.LabelSelectorAsSelector(selector)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if !slices.ContainsFunc(slices.Collect(maps.Values(runs)), func(p corev1.PodTemplateSpec) bool { return matches.Matches(labels.Set(p.Labels)) }) {
			t.Errorf("%s selects nothing", name)
		}
	}
	services := map[string]*corev1.Service{}
	for _, object := range all {
		if s, ok := object.(*corev1.Service); ok {
			services[s.Name] = s
		}
	}
	for _, object := range all {
		switch o := object.(type) {
		case *corev1.Service:
			selects("service "+o.Name, &metav1.LabelSelector{MatchLabels: o.Spec.Selector})
		case *policyv1.PodDisruptionBudget:
			selects("budget "+o.Name, o.Spec.Selector)
		case *networkingv1.NetworkPolicy:
			selects("policy "+o.Name, &o.Spec.PodSelector)
		case *appsv1.StatefulSet:
			if s := services[o.Spec.ServiceName]; s == nil || s.Spec.ClusterIP != corev1.ClusterIPNone {
				t.Errorf("%s: serviceName %q is no headless service", o.Name, o.Spec.ServiceName)
			}
			if matches, err := metav1.LabelSelectorAsSelector(o.Spec.Selector); err != nil || !matches.Matches(labels.Set(o.Spec.Template.Labels)) {
				t.Errorf("%s does not select its own pods: %v", o.Name, err)
			}
			if o.Spec.PodManagementPolicy != appsv1.ParallelPodManagement {
				t.Errorf("%s: an unready pod would keep the next one from starting", o.Name)
			}
			checkVolumes(t, o.Name, o.Spec.Template.Spec, o.Spec.VolumeClaimTemplates)
		}
	}
}

// publicSecret is the only Secret. It holds the public certificate, whose old keys decrypt no stored data.
const publicSecret = "gateway-tls"

// checkVolumes: a volume that is mounted is one of the pod's, and the root is read only.
func checkVolumes(t *testing.T, name string, pod corev1.PodSpec, claims []corev1.PersistentVolumeClaim) {
	t.Helper()
	var volumes []string
	for _, v := range pod.Volumes {
		volumes = append(volumes, v.Name)
		if v.Secret != nil && v.Secret.SecretName != publicSecret {
			t.Errorf("%s: volume %s is a Secret, of which old versions stay", name, v.Name)
		}
	}
	for _, c := range claims {
		volumes = append(volumes, c.Name)
	}
	for _, c := range pod.Containers {
		for _, m := range c.VolumeMounts {
			if !slices.Contains(volumes, m.Name) {
				t.Errorf("%s: there is no volume %s", name, m.Name)
			}
		}
		if s := c.SecurityContext; s == nil || s.ReadOnlyRootFilesystem == nil || !*s.ReadOnlyRootFilesystem {
			t.Errorf("%s: the root of %s can be written", name, c.Name)
		}
		if c.StartupProbe == nil || c.ReadinessProbe == nil || c.LivenessProbe == nil {
			t.Errorf("%s: %s lacks a probe", name, c.Name)
		}
	}
}

// program is pinfold, built for the test.
func program(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "pinfold")
	build := exec.CommandContext(t.Context(), "go", "build", "-o", path, "./cmd/pinfold")
	build.Dir = "../.."
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return path
}

// flag is one that --print-config prints.
type flag struct{ Flag, Value, Origin string }

// config returns what the command would run with. A flag or a value that it does not take is an error, and so is a variable of own that
// it does not read.
func config(t *testing.T, program string, args []string, env map[string]string, own []string) map[string]string {
	t.Helper()
	folder := t.TempDir() // for /secrets, which has to be there
	here := func(text string) string {
		if text == "/secrets" {
			return folder
		}
		return text
	}
	var line []string
	for _, arg := range args {
		line = append(line, here(arg))
	}
	cmd := exec.CommandContext(t.Context(), program, append(line, "--print-config", "--output=json")...)
	cmd.Env = []string{"PINFOLD_DATA=/data"} // as the image has it
	for name, value := range env {
		cmd.Env = append(cmd.Env, name+"="+here(value))
	}
	out, err := cmd.Output()
	if err != nil {
		failed := &exec.ExitError{}
		_ = errors.As(err, &failed)
		t.Fatalf("%v: %v: %s", args, err, failed.Stderr)
	}
	var said struct{ Flags []flag }
	if err := json.Unmarshal(out, &said); err != nil {
		t.Fatal(err)
	}
	values := map[string]string{}
	for _, f := range said.Flags {
		values[f.Flag] = strings.ReplaceAll(f.Value, folder, "/secrets")
		own = slices.DeleteFunc(own, func(name string) bool { return f.Origin == "environment "+name })
	}
	if len(own) > 0 {
		t.Errorf("%v does not read %v", args, own)
	}
	return values
}

// TestCommands: each command of the manifests is one that the program takes, and is told what the same one is told in
// docker-compose.yml.
func TestCommands(t *testing.T) {
	all := objects(t)
	shared := map[string]string{}
	for _, object := range all {
		if c, ok := object.(*corev1.ConfigMap); ok {
			maps.Copy(shared, c.Data)
		}
	}
	text, err := os.ReadFile("../../docker-compose.yml")
	if err != nil {
		t.Fatal(err)
	}
	var compose struct {
		Services map[string]struct {
			Command     []string
			Environment map[string]string
		}
	}
	if err := sigsyaml.Unmarshal(text, &compose); err != nil {
		t.Fatal(err)
	}
	program := program(t)
	names := strings.NewReplacer("nats-1:", "nats-0.nats:", "nats-2:", "nats-1.nats:", "nats-3:", "nats-2.nats:", "tap-1:", "tap-0.tap:", "tap-2:", "tap-1.tap:",
		"rewards-1:", "rewards-0.rewards:", "rewards-2:", "rewards-1.rewards:", "steps-1:", "steps-0.steps:", "steps-2:", "steps-1.steps:")
	for name, pod := range pods(t, all) {
		if name == "nats" {
			command := pod.Spec.Containers[0].ReadinessProbe.Exec.Command
			if got := config(t, program, command[1:], nil, nil); command[0] != "pinfold" || got["--ready"] != "nats" {
				t.Errorf("%v: got %v, want --ready nats", command, got)
			}
		}
		for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
			if c.Image != "pinfold" {
				continue
			}
			env, own := map[string]string{}, []string(nil)
			if len(c.EnvFrom) > 0 {
				maps.Copy(env, shared)
			}
			for _, v := range c.Env {
				if v.ValueFrom != nil {
					v.Value = shared[v.ValueFrom.ConfigMapKeyRef.Key]
				}
				env[v.Name] = v.Value
			}
			for variable := range env {
				if strings.HasPrefix(variable, "PINFOLD_") {
					own = append(own, variable)
				}
			}
			got := config(t, program, c.Args, env, own)
			twin, ok := compose.Services[name]
			if !ok {
				twin, ok = compose.Services[name+"-1"]
			}
			if !ok {
				t.Errorf("docker-compose.yml has no %s", name)
			}
			if !ok || name == "setup" { // Compose has a setup command of its own
				continue
			}
			maps.DeleteFunc(twin.Environment, func(_, value string) bool { return value == "" }) // passed on from the shell
			for variable, value := range twin.Environment {
				if fallback, ok := strings.CutPrefix(value, "${"+variable+":-"); ok {
					twin.Environment[variable] = strings.TrimSuffix(fallback, "}")
				}
			}
			want := config(t, program, twin.Command, twin.Environment, nil)
			// One command line makes the log and joins it; what is behind a load balancer is no venue; and a CronJob says when.
			// Only Kubernetes has a public name.
			for _, differs := range []string{"--begin", "--join", "--venue", "--every", "--public-url", "--public-cert", "--public-key"} {
				delete(got, differs)
				delete(want, differs)
			}
			for flag, value := range want {
				if want := names.Replace(value); got[flag] != want {
					t.Errorf("%s: %s is %q, want %q as in docker-compose.yml", name, flag, got[flag], want)
				}
			}
		}
	}
}

// TestRehearsedLimits checks that the manifests have the memory limits with which "make games" runs.
func TestRehearsedLimits(t *testing.T) {
	text, err := os.ReadFile("../games.yml")
	if err != nil {
		t.Fatal(err)
	}
	var rehearsal struct {
		Services map[string]struct {
			Limit string `json:"mem_limit"`
		}
	}
	if err := sigsyaml.Unmarshal(text, &rehearsal); err != nil || len(rehearsal.Services) == 0 {
		t.Fatalf("got %v, %v", rehearsal, err)
	}
	running := pods(t, objects(t))
	for replica, service := range rehearsal.Services {
		name, _, _ := strings.Cut(replica, "-")
		if got := running[name].Spec.Containers[0].Resources.Limits.Memory().String(); got != strings.ToUpper(service.Limit)+"i" {
			t.Errorf("%s has the memory limit %s, but %s has %s in games.yml", name, got, replica, service.Limit)
		}
	}
}
