package docs_test

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"hash/crc32"
	"regexp"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"pinfold/client/link"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

const phoneLinkPage = "reference/phone-link.md"

// TestLinkFrame checks the example frame on the phone link page against the encoder.
func TestLinkFrame(t *testing.T) {
	document := readText(t, phoneLinkPage)
	example := regexp.MustCompile("is the message `([0-9a-f]+)`. Its CRC is `([0-9a-f]+)`, and its frame is `([0-9a-f]+)`").FindStringSubmatch(document)
	if example == nil {
		t.Fatal("there is no example")
	}
	var said [3][]byte
	for i := range said {
		var err error
		if said[i], err = hex.DecodeString(example[i+1]); err != nil {
			t.Fatal(err)
		}
	}
	m := &pinv1.ToPin{}
	if err := proto.Unmarshal(said[0], m); err != nil || m.GetRequest() != 126 || !m.HasHello() {
		t.Errorf("the message is %v, %v, want request 126 and Hello", m, err)
	}
	if got := binary.BigEndian.AppendUint32(nil, crc32.ChecksumIEEE(said[0])); !bytes.Equal(got, said[1]) {
		t.Errorf("the CRC is %x, it says %x", got, said[1])
	}
	if got := link.AppendFrame(nil, said[0]); !bytes.Equal(got, said[2]) || bytes.Count(got, []byte{0x7D}) == 0 {
		t.Errorf("the frame is %x, it says %x, and wants an escape", got, said[2])
	}
	if got := hex.EncodeToString(binary.BigEndian.AppendUint32(nil, crc32.ChecksumIEEE([]byte("123456789")))); !strings.Contains(document, "`"+strings.ToUpper(got)+"`") {
		t.Errorf("the CRC of 123456789 is %s", got)
	}
}

// TestLinkFace checks that the page maps every field of SetFace to an existing field of Face, or lists it as a flag.
func TestLinkFace(t *testing.T) {
	_, table, _ := strings.Cut(readText(t, phoneLinkPage), "| SetFace | Face |\n|---|---|\n")
	table, _, _ = strings.Cut(table, "\n\n")
	name := regexp.MustCompile("`([a-z_.]+)`")
	set, face := (&pinv1.SetFace{}).ProtoReflect().Descriptor(), (&gatewayv1.Face{}).ProtoReflect().Descriptor()
	found := map[string]bool{}
	for line := range strings.Lines(table) {
		row := strings.Split(line, "|")
		if len(row) != 4 {
			t.Fatalf("%q is no row", line)
		}
		from := name.FindStringSubmatch(row[2])
		for _, to := range name.FindAllStringSubmatch(row[1], -1) {
			found[to[1]] = true
			path := to[1] // the same
			if from != nil {
				path = from[1]
			}
			if set.Fields().ByName(protoreflect.Name(to[1])) == nil || !has(face, path) {
				t.Errorf("%s of %s: there is no such field", to[1], path)
			}
		}
	}
	_, flags, _ := strings.Cut(readText(t, phoneLinkPage), "| Flag | Set it |\n|---|---|\n")
	flags, _, _ = strings.Cut(flags, "\n\n")
	for line := range strings.Lines(flags) {
		found[strings.Trim(name.FindString(line), "`")] = true
	}
	for i := range set.Fields().Len() {
		if field := string(set.Fields().Get(i).Name()); !found[field] {
			t.Errorf("%s is not in the table", field)
		}
	}
}

// has reports whether a message has the field at the path, a.b.
func has(m protoreflect.MessageDescriptor, path string) bool {
	first, rest, nested := strings.Cut(path, ".")
	field := m.Fields().ByName(protoreflect.Name(first))
	return field != nil && (!nested || field.Message() != nil && has(field.Message(), rest))
}

// TestLinkFaults checks that the page lists every fault.
func TestLinkFaults(t *testing.T) {
	document := readText(t, phoneLinkPage)
	faults := pinv1.Fault(0).Descriptor().Values()
	for i := 1; i < faults.Len(); i++ {
		if name := string(faults.Get(i).Name()); !strings.Contains(document, "| `"+name+"` |") {
			t.Errorf("%s is not in the table", name)
		}
	}
}
