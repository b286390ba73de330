package limits

import (
	"maps"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	_ "pinfold/proto/pinfold/gateway/v1"
)

func TestEveryListHasALimit(t *testing.T) {
	unused, seen := maps.Clone(lists), map[protoreflect.FullName]bool{}
	var visit func(protoreflect.MessageDescriptor)
	visit = func(m protoreflect.MessageDescriptor) {
		if m == nil || seen[m.FullName()] {
			return
		}
		seen[m.FullName()] = true
		for i := range m.Fields().Len() {
			f := m.Fields().Get(i)
			if f.Cardinality() == protoreflect.Repeated && lists[f.FullName()].Max == 0 {
				t.Errorf("%s is a new list in a request: give it a limit in lists.go", f.FullName())
			}
			if f.IsMap() && f.MapValue().Message() != nil {
				t.Errorf("%s is a map of messages: make serve.countLists check its values", f.FullName())
			}
			delete(unused, f.FullName())
			visit(f.Message())
		}
	}
	protoregistry.GlobalFiles.RangeFilesByPackage("pinfold.gateway.v1", func(file protoreflect.FileDescriptor) bool {
		for i := range file.Services().Len() {
			methods := file.Services().Get(i).Methods()
			for j := range methods.Len() {
				visit(methods.Get(j).Input())
			}
		}
		return true
	})
	for name := range unused {
		t.Errorf("%s is not in any request: remove it from lists.go", name)
	}
}
