package access

import (
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	accessv1 "pinfold/proto/pinfold/access/v1"
)

// standard holds the rules of the RPCs whose protos are not ours: whether a service is well, and what it offers, may be known.
var standard = map[protoreflect.FullName]accessv1.Rule{
	"grpc.health.v1.Health.Check":                                   accessv1.Rule_RULE_ANYONE,
	"grpc.health.v1.Health.List":                                    accessv1.Rule_RULE_ANYONE,
	"grpc.health.v1.Health.Watch":                                   accessv1.Rule_RULE_ANYONE,
	"grpc.reflection.v1.ServerReflection.ServerReflectionInfo":      accessv1.Rule_RULE_ANYONE,
	"grpc.reflection.v1alpha.ServerReflection.ServerReflectionInfo": accessv1.Rule_RULE_ANYONE,
}

// RulesOf returns the rules of the RPC, named as gRPC does: /package.Service/Method. Who meets one of them may call it. An
// error says that there is no such RPC, or that it states no rule that makes sense: then nobody may.
func RulesOf(method string) ([]accessv1.Rule, error) {
	service, name, ok := strings.Cut(strings.TrimPrefix(method, "/"), "/")
	full := protoreflect.FullName(service + "." + name)
	if !ok || method[0] != '/' || !full.IsValid() || !protoreflect.Name(name).IsValid() {
		return nil, fmt.Errorf("method %s: want /package.Service/Method", quoted(method))
	}
	if rule, ok := standard[full]; ok {
		return []accessv1.Rule{rule}, nil
	}
	found, err := protoregistry.GlobalFiles.FindDescriptorByName(full)
	if err != nil {
		return nil, fmt.Errorf("method %s: %w", quoted(method), err)
	}
	d, ok := found.(protoreflect.MethodDescriptor)
	if !ok {
		return nil, fmt.Errorf("method %s: not a method", quoted(method))
	}
	rules, _ := proto.GetExtension(d.Options(), accessv1.E_Rule).([]accessv1.Rule)
	if err := checkRules(rules); err != nil {
		return nil, fmt.Errorf("method %s: %w", quoted(method), err)
	}
	return rules, nil
}

// checkRules returns an error unless there is one rule, and beside it nothing but roles of operators.
func checkRules(rules []accessv1.Rule) error {
	if len(rules) == 0 {
		return fmt.Errorf("no access rule is declared")
	}
	for i, rule := range rules {
		_, known := accessv1.Rule_name[int32(rule)]
		switch {
		case !known || rule == accessv1.Rule_RULE_UNSPECIFIED:
			return fmt.Errorf("access rule %v is invalid", rule)
		case i > 0 && !slices.Contains(Roles(), Role(rule)):
			return fmt.Errorf("access rule %v follows another rule: only operator roles can be added to a rule", rule)
		case i > 0 && rules[0] == accessv1.Rule_RULE_ANYONE:
			return fmt.Errorf("access rule %v follows RULE_ANYONE, which already allows every caller", rule)
		case slices.Contains(rules[:i], rule):
			return fmt.Errorf("access rule %v is declared twice", rule)
		}
	}
	return nil
}
