package serve

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"pinfold/internal/security/limits"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// checkRequest runs before a handler sees a request, or any message of a streamed one.
func checkRequest(ctx context.Context, g Gate, request any) error {
	if m, ok := request.(proto.Message); ok {
		if err := countLists(m.ProtoReflect()); err != nil {
			return err
		}
	}
	return g.Ask(ctx, request)
}

// countLists returns an error if a list in the message, at any depth, exceeds its limit.
func countLists(m protoreflect.Message) (err error) {
	fields := m.Descriptor().Fields()
	for i := 0; i < fields.Len() && err == nil; i++ {
		switch f := fields.Get(i); {
		case f.IsMap():
			err = checkLength(f, m.Get(f).Map().Len())
		case f.IsList():
			err = countList(f, m.Get(f).List())
		case f.Message() != nil && m.Has(f):
			err = countLists(m.Get(f).Message())
		}
	}
	return err
}

func countList(f protoreflect.FieldDescriptor, list protoreflect.List) error {
	if err := checkLength(f, list.Len()); err != nil || f.Message() == nil {
		return err
	}
	for i := range list.Len() {
		if err := countLists(list.Get(i).Message()); err != nil {
			return err
		}
	}
	return nil
}

func checkLength(f protoreflect.FieldDescriptor, length int) error {
	limit := limits.ListOf(f.FullName())
	if length <= limit.Max {
		return nil
	}
	reason, remedy := gatewayv1.Reason_REASON_MALFORMED, "send fewer"
	if limit.Batch {
		reason, remedy = gatewayv1.Reason_REASON_UPLOAD_TOO_LARGE, "split them over several requests"
	}
	return ErrorTelling(map[string]string{"field": string(f.Name())}, codes.InvalidArgument, reason,
		"%s: %d: exceeds the limit of %d per request: %s", f.Name(), length, limit.Max, remedy)
}
