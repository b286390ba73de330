package account

import (
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	"pinfold/internal/vault/codestore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	// DeviceCodeLife is how long a device code is valid.
	DeviceCodeLife   = 10 * time.Minute
	recoveryCodeLife = 3650 * 24 * time.Hour // outlasts any event, even one that is extended
	// DailyCodes is how many device and recovery codes a wearer can create in 24 hours.
	DailyCodes = 20
	// MaxActivePins is the number of active pins at which a wearer's device and recovery codes stop working.
	MaxActivePins = 10
)

var codeKinds = map[codestore.CodeKind]gatewayv1.CodeKind{
	codestore.CodeGuest:    gatewayv1.CodeKind_CODE_KIND_JOIN,
	codestore.CodeDevice:   gatewayv1.CodeKind_CODE_KIND_DEVICE,
	codestore.CodeRecovery: gatewayv1.CodeKind_CODE_KIND_RECOVERY,
	codestore.CodePair:     gatewayv1.CodeKind_CODE_KIND_DESK,
}

// checkDailyCodes returns an error if the wearer has issued limit codes in the last 24 hours.
func (h *Handler) checkDailyCodes(wearer fact.WearerID, limit int) error {
	issued, since := 0, h.Now().Add(-24*time.Hour)
	for _, c := range codestore.Of(h.Vault, wearer) {
		if c.Kind.ByWearer() && !c.IsEmailed() && c.Made > since {
			issued++
		}
	}
	if issued < limit {
		return nil
	}
	return serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_RATE_LIMITED,
		"code: this account has created %d codes in 24 hours: try again tomorrow, or ask the help desk", issued)
}

func tooManyDevices() error {
	return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_TOO_MANY_DEVICES,
		"this account has reached the limit of %d active pins: report one lost, or ask the help desk for a recovery code", MaxActivePins)
}
