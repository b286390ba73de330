// Command apidoc is a protoc plugin that writes the API reference as Markdown. buf.gen.yaml runs it.
//
// The reference covers the public gRPC services, the protocol between a phone and its pin, and the types that these use. The plugin fails
// if a method or a field has no comment, or if a service has no audience in index.go.
//
// Pinfold needs its own plugin because each method declares who may call it in a custom protobuf option. General-purpose generators such as
// protoc-gen-doc cannot show that option.
package main

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/compiler/protogen"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"
	"google.golang.org/protobuf/types/pluginpb"
)

const (
	apiPackage  = "pinfold.gateway.v1"
	mainFile    = "pinfold/gateway/v1/gateway.proto"
	linkFile    = "pinfold/pin/v1/pin.proto"
	accessFile  = "pinfold/access/v1/access.proto"
	reasonEnum  = apiPackage + ".Reason"
	ruleOption  = "pinfold.access.v1.rule"
	lostOption  = "pinfold.access.v1.with_lost_pin"
	indexPage   = "api.md"
	reasonsPage = "api/reasons.md"
	linkPage    = "api/pin-messages.md"
)

func main() {
	protogen.Options{}.Run(generate)
}

// definition is a message or an enum that the reference documents.
type definition struct {
	desc    protoreflect.Descriptor
	message *protogen.Message // nil for an enum
	enum    *protogen.Enum
	page    string
	uses    int  // by methods and fields
	inline  bool // its only use is by one method, so it is shown under that method
}

// reference holds what all pages share.
type reference struct {
	plugin   *protogen.Plugin
	services []*protogen.Service
	types    map[protoreflect.FullName]*definition
	rules    *protogen.Enum
	options  protoregistry.Types // the method options of access.proto
	errs     []error
}

func generate(plugin *protogen.Plugin) error {
	plugin.SupportedFeatures = uint64(pluginpb.CodeGeneratorResponse_FEATURE_PROTO3_OPTIONAL)
	for _, name := range []string{mainFile, linkFile, accessFile} {
		if plugin.FilesByPath[name] == nil {
			return fmt.Errorf("%s is missing from the input: run the plugin with strategy: all", name)
		}
	}
	r := &reference{plugin: plugin, types: map[protoreflect.FullName]*definition{}, rules: plugin.FilesByPath[accessFile].Enums[0]}
	for _, option := range plugin.FilesByPath[accessFile].Extensions {
		if err := r.options.RegisterExtension(dynamicpb.NewExtensionType(option.Desc)); err != nil {
			return err
		}
	}
	r.collect()
	r.writeIndex()
	for _, s := range r.services {
		r.writeService(s)
	}
	r.writeReasons()
	r.writeLink()
	return errors.Join(r.errs...)
}

// collect finds the public services and assigns each type to one page: that of the service in the same file, or else that of the
// first service that uses it.
func (r *reference) collect() {
	r.services = slices.Clone(r.plugin.FilesByPath[mainFile].Services)
	for _, f := range r.plugin.Files {
		if f.Desc.Package() == apiPackage && f.Desc.Path() != mainFile {
			r.services = append(r.services, f.Services...)
		}
	}
	slices.SortFunc(r.services[1:], func(a, b *protogen.Service) int { return cmp.Compare(a.Desc.Name(), b.Desc.Name()) })

	for _, s := range r.services {
		for _, m := range s.Methods {
			r.useMessage(m.Input, servicePage(s))
			r.useMessage(m.Output, servicePage(s))
		}
	}
	for _, s := range r.services {
		for _, t := range r.types {
			if t.desc.ParentFile() == s.Desc.ParentFile() {
				t.page = servicePage(s)
			}
		}
		for _, m := range s.Methods {
			for _, message := range []*protogen.Message{m.Input, m.Output} {
				t := r.types[message.Desc.FullName()]
				t.inline = t.uses == 1
			}
		}
	}
	r.types[reasonEnum].page = reasonsPage
	for _, m := range r.plugin.FilesByPath[linkFile].Messages {
		r.useMessage(m, linkPage)
	}
}

func (r *reference) useMessage(m *protogen.Message, page string) {
	if !r.use(&definition{desc: m.Desc, message: m, page: page}) {
		return
	}
	for _, f := range m.Fields {
		if f.Desc.IsMap() {
			f = f.Message.Fields[1]
		}
		if f.Message != nil {
			r.useMessage(f.Message, page)
		} else if f.Enum != nil {
			r.use(&definition{desc: f.Enum.Desc, enum: f.Enum, page: page})
		}
	}
}

// use counts one use of a type and reports whether it is the first.
func (r *reference) use(t *definition) (first bool) {
	name := t.desc.FullName()
	if first = r.types[name] == nil; first {
		r.types[name] = t
	}
	r.types[name].uses++
	return first
}

func (r *reference) writeService(s *protogen.Service) {
	p := r.newPage(servicePage(s), string(s.Desc.Name()))
	p.text(markName(s.Desc, p.required(s.Desc, s.Comments.Leading)))
	p.source(s.Desc.ParentFile())

	p.table("Method", "Callers")
	for _, m := range s.Methods {
		link := p.link(string(m.Desc.Name()), p.path, string(m.Desc.Name()))
		if isDeprecated(m) {
			link += " (deprecated)"
		}
		p.row(link, r.callers(m))
	}
	p.heading(2, "Methods")
	for _, m := range s.Methods {
		p.heading(3, string(m.Desc.Name()))
		p.text(markName(m.Desc, p.required(m.Desc, m.Comments.Leading)))
		p.block(fmt.Sprintf("- Route: `POST /%s/%s`\n- Callers: %s", s.Desc.FullName(), m.Desc.Name(), r.callers(m)))
		p.body("Request", m.Input)
		if m.Desc.IsStreamingServer() {
			p.body("Response stream", m.Output)
		} else {
			p.body("Response", m.Output)
		}
	}
	p.definitions()
}

func (r *reference) writeReasons() {
	reasons := r.types[reasonEnum].enum
	p := r.newPage(reasonsPage, "Reason codes")
	p.text(markName(reasons.Desc, string(reasons.Comments.Leading)))
	p.text("A failed call reports its reason code exactly as it is written below. In the results of `Deliver`, each code has the " +
		"prefix `REASON_`. To decide when to retry, see docs/reference/errors.md.")
	p.table("Reason", "Number", "Meaning")
	for _, v := range reasons.Values[1:] {
		name := strings.TrimPrefix(string(v.Desc.Name()), "REASON_")
		p.row(code(name), fmt.Sprint(v.Desc.Number()), p.cell(p.required(v.Desc, v.Comments.Leading)))
	}
}

func (r *reference) writeLink() {
	file := r.plugin.FilesByPath[linkFile]
	p := r.newPage(linkPage, "Pin messages")
	p.text(packageComment(file))
	p.source(file.Desc)
	p.definitions()
}

// callers describes who may call a method. Each rule's label is the first sentence of its comment.
func (r *reference) callers(m *protogen.Method) string {
	// This module does not link the generated code, so the options arrive as unknown fields and must be decoded again.
	options := &descriptorpb.MethodOptions{}
	raw := m.Desc.Options().ProtoReflect().GetUnknown()
	if err := (proto.UnmarshalOptions{Resolver: &r.options}).Unmarshal(raw, options); err != nil {
		r.errs = append(r.errs, fmt.Errorf("decode the options of %s: %w", m.Desc.FullName(), err))
	}
	var labels []string
	lostPin := false
	options.ProtoReflect().Range(func(option protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		switch option.FullName() {
		case ruleOption:
			for i := range value.List().Len() {
				rule := r.rules.Values[r.rules.Desc.Values().ByNumber(value.List().Get(i).Enum()).Index()]
				label := firstSentence(rule.Comments.Leading)
				labels = append(labels, strings.ToLower(label[:1])+label[1:])
			}
		case lostOption:
			lostPin = value.Bool()
		}
		return true
	})
	if len(labels) == 0 {
		r.errs = append(r.errs, fmt.Errorf("%s has no %s option", m.Desc.FullName(), ruleOption))
	}
	// Consecutive roles share one phrase: "an operator with the `support` or `audit` role".
	text := strings.ReplaceAll(strings.Join(labels, ", or "), " role, or an operator with the ", " or ")
	if lostPin {
		text += ", even if the session's pin was reported lost"
	}
	return text
}

func isDeprecated(m *protogen.Method) bool {
	options, _ := m.Desc.Options().(*descriptorpb.MethodOptions)
	return options.GetDeprecated()
}
