// Package docs_test tests the examples in the documentation. It runs each document's command blocks in order, in a fresh directory, and
// compares their output with the output that the document shows.
package docs_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/dynamicpb"

	"pinfold/internal/storage/eventlog/logtest"
	"pinfold/internal/testkit/doctest"
	"pinfold/internal/testkit/porttest"
	_ "pinfold/proto/pinfold/gateway/v1" // its calls
)

// ports are those that documents name. A run of one has its own in their place, so that it is alone on the machine.
var ports = []string{"4222", "7400", "7401", "7402", "7403", "7480", "7490", "7491", "7492", "7493", "8080"}

// Variables that tell the stand-in of pinfold what it stands for.
const (
	portsVariable  = "PINFOLD_TEST_PORTS"  // OLD=NEW,...
	binaryVariable = "PINFOLD_TEST_BINARY" // path of pinfold
)

func TestMain(m *testing.M) {
	var err error
	switch filepath.Base(os.Args[0]) {
	case "pinfold":
		err = pinfold(os.Args[1:])
	case "grpcurl":
		err = grpcurl(os.Args[1:])
	case "curl":
		err = curl(os.Args[1:])
	default:
		os.Exit(m.Run())
	}
	if s, ok := status.FromError(err); err != nil && ok {
		fmt.Fprintf(os.Stderr, "ERROR:\n  Code: %s\n  Message: %s\n", s.Code(), s.Message())
		os.Exit(64 + int(s.Code())) // as grpcurl does
	} else if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// pinfold becomes the real one, with the ports of this run for those that the documents and the defaults name.
func pinfold(args []string) error {
	binary := os.Getenv(binaryVariable)
	for i := range args {
		args[i] = here(args[i])
	}
	var config struct {
		Flags []struct{ Flag, Value, Origin string }
	}
	out, err := exec.Command(binary, append(args, "--print-config", "--output", "json")...).Output()
	if err == nil && json.Unmarshal(out, &config) == nil {
		for _, f := range config.Flags {
			if value := here(f.Value); value != f.Value && f.Origin == "default" {
				args = append(args, f.Flag+"="+value)
			}
		}
	}
	return syscall.Exec(binary, append([]string{"pinfold"}, args...), os.Environ())
}

// here puts the ports of this run in the place of those that documents name.
func here(text string) string {
	for pair := range strings.SplitSeq(os.Getenv(portsVariable), ",") {
		documented, own, _ := strings.Cut(pair, "=")
		text = strings.NewReplacer("127.0.0.1:"+documented, "127.0.0.1:"+own, "localhost:"+documented, "localhost:"+own).Replace(text)
	}
	return text
}

// TestDocuments runs every document.
func TestDocuments(t *testing.T) {
	dir := t.TempDir()
	install := exec.Command("bash", "-c", installCommand)
	flags := os.Getenv("GOFLAGS") + " -ldflags=-s" // links faster
	install.Dir, install.Env = "..", append(os.Environ(), "GOBIN="+dir, "GOFLAGS="+flags)
	if out, err := install.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	binary := filepath.Join(dir, "pinfold")
	for _, path := range documents(t) {
		t.Run(filepath.Base(path), func(t *testing.T) {
			if path == "../docs/guides/apps.md" {
				t.Skip("it needs Python and the checkout, so make app-guide-test runs it")
			}
			t.Parallel()
			shell := newShell(t, binary)
			for _, s := range doctest.Steps(t, readText(t, path)) {
				if needsCheckout(s) {
					standsInCheckout(t, s)
					continue
				}
				if _, err := shell.Run(s); err != nil {
					t.Fatalf("%s:%d: %s\n%v", path, s.Line, s.Command, err)
				}
			}
		})
	}
}

// installCommand is how getting-started.md installs pinfold.
const installCommand = "go install ./cmd/pinfold"

// needsCheckout says that the command is one of who works on the project: it wants the whole repository, and some take hours.
func needsCheckout(s doctest.Step) bool {
	return strings.HasPrefix(s.Command, "make ") || strings.HasPrefix(s.Command, "go ")
}

// standsInCheckout checks that a command that this test does not run is run by .ci/run or before a release, or names tests
// and benchmarks that there are.
func standsInCheckout(t *testing.T, s doctest.Step) {
	t.Helper()
	command, _, _ := strings.Cut(s.Command, " #")
	command = strings.TrimSpace(command)
	scripts := readText(t, "../.ci/run") + readText(t, "../Makefile") + readText(t, "../firmware/Makefile") + readText(t, "../firmware/art.mk")
	if strings.HasPrefix(command, "go test ") {
		if err := tests(command); err != nil {
			t.Errorf("line %d: %s: %v", s.Line, command, err)
		}
		return
	}
	run := command == installCommand || strings.Contains(scripts, "cd .. && "+command) || strings.Contains(scripts, command)
	if made := strings.Fields(command); made[0] == "make" {
		target := slices.DeleteFunc(made[1:], func(word string) bool {
			return word == "-C" || word == "firmware" && len(made) > 2 || strings.Contains(word, "=")
		})
		run = len(target) > 0
		for _, name := range target {
			run = run && regexp.MustCompile(`(?m)^([\w-]+ )*`+regexp.QuoteMeta(name)+`\b.*:`).MatchString(scripts)
		}
	}
	if !run {
		t.Errorf("line %d: %s: nothing runs it", s.Line, command)
	}
}

// tests returns an error unless each pattern of a go test command matches a test or a benchmark of its package.
func tests(command string) error {
	words := strings.Fields(strings.ReplaceAll(command, "'", ""))
	folder := words[len(words)-1]
	for _, w := range words {
		if strings.HasPrefix(w, "./") {
			folder = w
		}
	}
	files, err := filepath.Glob(filepath.Join("..", folder, "*_test.go"))
	if err != nil || len(files) == 0 {
		return fmt.Errorf("no tests in %s (%w)", folder, err)
	}
	var functions []string
	for _, path := range files {
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		for _, f := range regexp.MustCompile(`(?m)^func (?:Test|Benchmark)(\w+)|flag\.\w+\("(\w+)"`).FindAllStringSubmatch(string(text), -1) {
			functions = append(functions, f[1])
		}
	}
	for i, w := range words[:len(words)-1] {
		if w != "-run" && w != "-bench" || words[i+1] == "^$" {
			continue
		}
		name, _, _ := strings.Cut(words[i+1], "/")
		pattern := regexp.MustCompile(regexp.MustCompile(`Test|Benchmark|\$`).ReplaceAllString(name, ""))
		if !slices.ContainsFunc(functions, func(f string) bool { return pattern.MatchString(f) }) {
			return fmt.Errorf("nothing in %s is called %s", folder, words[i+1])
		}
	}
	return nil
}

// TestNothingElse: no command stands outside the blocks that are run, and each go test in the text is one that there is.
func TestNothingElse(t *testing.T) {
	command := regexp.MustCompile(`^(?:\$ )?(?:\w+=\S+ )*(?:pinfold|make|go|grpcurl|curl|nats|docker)(?: |$)`)
	for _, path := range documents(t) {
		text := readText(t, path)
		for _, b := range doctest.Blocks(t, text) {
			for line := range strings.Lines(b.Text) {
				if b.Mark != "sh" && b.Mark != "text" && command.MatchString(strings.TrimSpace(line)) {
					t.Errorf("%s:%d: %q is not run: mark the block sh", path, b.Line, line)
				}
			}
		}
		fenced := false
		for i, line := range strings.Split(text, "\n") {
			if strings.HasPrefix(line, "```") {
				fenced = !fenced
			}
			if indented, ok := strings.CutPrefix(line, "    "); ok && !fenced && command.MatchString(indented) {
				t.Errorf("%s:%d: %q is not run: put it into a block marked sh", path, i+1, line)
			}
		}
		for _, quoted := range regexp.MustCompile("`(go test [^`]+)`").FindAllStringSubmatch(text, -1) {
			if err := tests(quoted[1]); err != nil {
				t.Errorf("%s: %s: %v", path, quoted[1], err)
			}
		}
	}
}

// documents returns the path of every document of the repository.
func documents(t *testing.T) (paths []string) {
	t.Helper()
	for _, pattern := range []string{"../*.md", "../*/*.md", "../*/*/*.md", "../docs/*/*/*.md"} {
		found, err := filepath.Glob(pattern)
		if err != nil {
			t.Fatal(err)
		}
		paths = append(paths, found...)
	}
	return slices.DeleteFunc(paths, func(path string) bool { return strings.HasPrefix(path, "../firmware/build/") })
}

func readText(t *testing.T, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// newShell returns a shell in which pinfold, grpcurl and curl are the stand-ins, with ports of its own.
func newShell(t *testing.T, binary string) *doctest.Shell {
	t.Helper()
	programs := t.TempDir()
	own, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"pinfold", "grpcurl", "curl"} {
		if err := os.Symlink(own, filepath.Join(programs, name)); err != nil {
			t.Fatal(err)
		}
	}
	var pairs, back []string
	for _, p := range ports {
		free := porttest.Free(t)
		if p == "4222" {
			_, free, _ = net.SplitHostPort(strings.TrimPrefix(logtest.Start(t).URL(), "nats://"))
		}
		pairs, back = append(pairs, p+"="+free), append(back, "127.0.0.1:"+free, "127.0.0.1:"+p, "localhost:"+free, "localhost:"+p)
	}
	return doctest.NewShell(t, strings.NewReplacer(back...),
		"PATH="+programs+":"+os.Getenv("PATH"), portsVariable+"="+strings.Join(pairs, ","), binaryVariable+"="+binary)
}

// grpcurl makes one call, as `grpcurl -plaintext [-H HEADER] -d JSON ADDRESS SERVICE/METHOD` does. It is itself no part of this.
func grpcurl(args []string) error {
	ctx := context.Background()
	if len(args) > 2 && args[1] == "-H" {
		name, value, _ := strings.Cut(args[2], ": ")
		ctx = metadata.AppendToOutgoingContext(ctx, name, value)
		args = slices.Delete(args, 1, 3)
	}
	if len(args) != 5 || args[0] != "-plaintext" || args[1] != "-d" {
		return fmt.Errorf("want -plaintext [-H HEADER] -d JSON ADDRESS SERVICE/METHOD, got %q", args)
	}
	service, name, _ := strings.Cut(args[4], "/")
	found, err := protoregistry.GlobalFiles.FindDescriptorByName(protoreflect.FullName(service).Append(protoreflect.Name(name)))
	if err != nil {
		return err
	}
	method := found.(protoreflect.MethodDescriptor)
	request, answer := dynamicpb.NewMessage(method.Input()), dynamicpb.NewMessage(method.Output())
	if err := protojson.Unmarshal([]byte(args[2]), request); err != nil {
		return err
	}
	conn, err := grpc.NewClient("passthrough:///"+here(args[3]), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return err
	}
	defer conn.Close()
	stream, err := conn.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true}, "/"+args[4])
	if err != nil {
		return err
	}
	if err := errors.Join(stream.SendMsg(request), stream.CloseSend()); err != nil {
		return err
	}
	for {
		if err := stream.RecvMsg(answer); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		fmt.Println(protojson.MarshalOptions{Multiline: true}.Format(answer)) //nolint:forbidigo // it is a program here
	}
}

// curl makes one request, as curl does with those of its flags that the documents use. It is itself no part of this, and may be
// missing where there is Go; `make examples` runs the real one.
func curl(args []string) error {
	method, address, header := http.MethodGet, "", http.Header{}
	var body io.Reader
	var out io.Writer = os.Stdout
	for len(args) > 0 {
		flag, value := args[0], ""
		if strings.HasPrefix(flag, "-") && !slices.Contains([]string{"-s", "-N", "-O"}, flag) {
			if len(args) == 1 {
				return fmt.Errorf("%s: want a value", flag)
			}
			value, args = args[1], args[1:]
		}
		args = args[1:]
		switch flag {
		case "--json":
			method, body = http.MethodPost, strings.NewReader(value)
			header.Set("Content-Type", "application/json")
		case "--data-binary": // @-
			method, body = http.MethodPost, os.Stdin
		case "--oauth2-bearer":
			header.Set("Authorization", "Bearer "+value)
		case "-H":
			name, text, _ := strings.Cut(value, ": ")
			header.Set(name, text)
		case "-s", "-N", "--output": // it shows no progress, never waits for more, and --output is -
		case "-O":
			file, err := os.Create(path.Base(args[0]))
			if err != nil {
				return err
			}
			defer file.Close()
			out = file
		default:
			address = here(flag)
		}
	}
	request, err := http.NewRequest(method, address, body)
	if err != nil {
		return err
	}
	request.Header = header
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.Header.Get("Content-Type") != "application/json" {
		_, err = io.Copy(out, answer.Body)
		return err
	}
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		return err
	}
	var same bytes.Buffer // protojson strews spaces, so that nobody compares texts
	if err := json.Compact(&same, text); err != nil {
		return err
	}
	_, err = same.WriteTo(out)
	return err
}
