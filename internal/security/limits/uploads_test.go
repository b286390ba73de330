package limits_test

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	_ "pinfold/proto/pinfold/gateway/v1" // the only API that strangers and staff can call
)

// uploads lists each streamed request, each file in a request, each route with a body, and each package that reads a body or unpacks data.
// A value names the tests of its bounds: the expanded size, the work, and the stop when the client leaves. MaxRequest bounds all other calls.
var uploads = map[string]string{
	"rpc ImportGuests":        tables + " TestStreamedRequestsAreLimited TestUploadWorkStops TestReadingStops TestComparisonStops",
	"rpc SaveBranding":        images + " TestStreamedRequestsAreLimited TestTeamTableIsLimited",
	"rpc PreviewTeams file":   tables + " TestTeamTableIsLimited",
	"route POST /invitations": tables + " TestReadStopsWithItsClient TestExpandingBodies",

	"route POST /invitations/badge":  "TestBadgeImage",
	"route POST /unsubscribe":        unread,
	"route POST /debug/pprof/symbol": unread, // by our code; only this machine can call it
	"route POST /tap":                unread, // the page of the emulated pins
	"route POST /pins":               unread,

	"body services/gateway/internal/organiser/files": "TestExpandingBodies",
	"body internal/serve":                            "TestStreamedRequestsAreLimited",

	"decoder internal/input/table":      tables,
	"decoder internal/organiser/brand":  images,
	"decoder internal/organiser/letter": ownOutput,
	"decoder internal/organiser/sheets": ownOutput,
	"decoder cmd/internal/cli/eventdir": ownOutput, // a backup's set-up archive; each file has a limit
	"decoder audit":                     "TestForbiddenFrames TestArchiveLargest",
	"decoder art/wearable":              "TestUnusableUploadIsIgnored TestDrawingIsBounded",
}

const (
	tables = "TestExpansionIsLimited TestRefusedWorkbooks TestRowLimit TestStop"
	images = "TestDecodersStayWithinTheirEstimates TestScansAreLimited TestConversionStopsWithItsClient"
	// These need no test.
	unread, ownOutput = "", ""
)

// fixedSize matches the bytes fields that hold a key, a signature or another short value, which nothing unpacks.
var fixedSize = regexp.MustCompile(`^(nonce|public_key|signature|statement|ticket|session|known_id)$`)

var (
	postRoute   = regexp.MustCompile(`"((?:POST|PUT|PATCH) /[\w/]*\w)`)
	requestBody = regexp.MustCompile(`\b(r|req|request)\.(Body|ParseForm|ParseMultipartForm|MultipartReader|FormFile|(Post)?FormValue)\b`)
	decoder     = regexp.MustCompile(`\b((zip|gzip|zlib|flate|zstd|bzip2|lzw|s2|tar|excelize)\.(NewReader|OpenReader|OpenFile)|(image|png|jpeg|gif|webp)\.Decode\w*|xml\.(NewDecoder|Unmarshal))\(`)
	testName    = regexp.MustCompile(`(?m)^func ((?:Test|Fuzz)\w+)\(`)
)

// TestUploads fails for an upload that is not known to be bounded. It finds them in the API's descriptors and in the source code.
func TestUploads(t *testing.T) {
	t.Parallel()
	found, tests := scanSource(t)
	protoregistry.GlobalFiles.RangeFilesByPackage("pinfold.gateway.v1", func(file protoreflect.FileDescriptor) bool {
		for i := range file.Services().Len() {
			methods := file.Services().Get(i).Methods()
			for j := range methods.Len() {
				if m := methods.Get(j); m.IsStreamingClient() {
					found[fmt.Sprint("rpc ", m.Name())] = true
				} else {
					findBytes(m.Input(), map[protoreflect.FullName]bool{}, func(field protoreflect.Name) { found[fmt.Sprint("rpc ", m.Name(), " ", field)] = true })
				}
			}
		}
		return true
	})
	for _, name := range slices.Sorted(maps.Keys(found)) {
		if _, ok := uploads[name]; !ok {
			t.Errorf("%q is a new upload: bound its expanded size and its work, stop when its client leaves, and list the tests in uploads", name)
		}
	}
	for name, shownBy := range uploads {
		if !found[name] {
			t.Errorf("%q no longer exists: remove it from uploads", name)
		}
		for test := range strings.FieldsSeq(shownBy) {
			if !tests[test] {
				t.Errorf("%q names %s, which does not exist", name, test)
			}
		}
	}
}

func findBytes(m protoreflect.MessageDescriptor, seen map[protoreflect.FullName]bool, found func(protoreflect.Name)) {
	seen[m.FullName()] = true
	for i := range m.Fields().Len() {
		switch f := m.Fields().Get(i); {
		case f.Kind() == protoreflect.BytesKind && !fixedSize.MatchString(string(f.Name())):
			found(f.Name())
		case f.Message() != nil && !seen[f.Message().FullName()]:
			findBytes(f.Message(), seen, found)
		}
	}
}

// scanSource returns the uploads in the product's Go files, and the names of all tests.
func scanSource(t *testing.T) (found, tests map[string]bool) {
	t.Helper()
	found, tests = map[string]bool{}, map[string]bool{}
	root := os.DirFS("../../..")
	err := fs.WalkDir(root, ".", func(path string, entry fs.DirEntry, err error) error {
		name := entry.Name()
		switch {
		case err != nil:
			return err
		case entry.IsDir() && path != "." && (name[0] == '.' || strings.HasSuffix(name, "test") || slices.Contains([]string{"bench", "testkit", "harness", "proto", "tools"}, name)):
			return fs.SkipDir
		case filepath.Ext(name) != ".go":
			return nil
		}
		source, err := fs.ReadFile(root, path)
		if strings.HasSuffix(name, "_test.go") {
			for _, m := range testName.FindAllSubmatch(source, -1) {
				tests[string(m[1])] = true
			}
			return err
		}
		for _, m := range postRoute.FindAllSubmatch(source, -1) {
			found["route "+string(m[1])] = true
		}
		for kind, pattern := range map[string]*regexp.Regexp{"body ": requestBody, "decoder ": decoder} {
			if pattern.Match(source) {
				found[kind+filepath.ToSlash(filepath.Dir(path))] = true
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return found, tests
}
