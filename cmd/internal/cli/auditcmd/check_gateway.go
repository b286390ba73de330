package auditcmd

import (
	"bytes"
	"context"
	"fmt"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/proof/evidence"
	"pinfold/internal/proof/merkle"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// compareWithGateway fails if the gateway's log lacks the award of a verified certificate.
func (c *auditCheckCommand) compareWithGateway(s *cmdutil.Env, certificate *evidence.Certificate, result *checked) error {
	if c.Gateway == "" {
		if result.Copy != nil {
			result.NotProven = append(result.NotProven, "that no later restore has lost the copy: add --gateway to ask the event")
		}
		return nil
	}
	epoch, found, err := c.findAtGateway(s, certificate)
	if err != nil {
		return fmt.Errorf("gateway at %s: %w", c.Gateway, err)
	}
	if !found {
		cause := "the log was rolled back, or belongs to another installation"
		if epoch > 1 {
			cause = fmt.Sprintf("the event was restored from a backup (epoch %d), and this certificate is from the abandoned history", epoch)
		}
		return &unprovenError{file: c.File, err: fmt.Errorf("its signature is valid, but the log at %s lacks its fact at sequence %d: %s. "+
			"Ask for a new certificate", c.Gateway, certificate.Award, cause)}
	}
	result.GatewayEpoch = epoch
	result.Proven = append(result.Proven, fmt.Sprintf("the gateway at %s reports the same fact in its current log (epoch %d)", c.Gateway, epoch))
	return nil
}

// findAtGateway returns the gateway's epoch, and whether its log has the certificate's award. It trusts the gateway's responses, because
// a restored event may have a new key.
func (c *auditCheckCommand) findAtGateway(s *cmdutil.Env, certificate *evidence.Certificate) (epoch uint32, found bool, err error) {
	gateway, err := c.Dial(c.Gateway)
	if err != nil {
		return 0, false, err
	}
	defer gateway.Close()
	m := monitor{ctx: s.Ctx, gateway: gatewayv1.NewAuditServiceClient(gateway.Conn()), games: certificate.Games}
	_, newest, err := m.meet("")
	epoch = max(newest.Epoch, 1)
	if err != nil || newest.Size < certificate.Award {
		return epoch, false, err
	}
	ctx, cancel := context.WithTimeout(s.Ctx, checkpointTimeout)
	defer cancel()
	proof, err := m.gateway.ProveInclusion(ctx, gatewayv1.ProveInclusionRequest_builder{Seq: uint64(certificate.Award), Size: uint64(newest.Size)}.Build())
	if err != nil {
		return 0, false, err
	}
	leaf, err := merkle.Leaf(certificate.Facts[len(certificate.Facts)-1]) // the award is the last fact
	return epoch, bytes.Equal(leaf[:], proof.GetLeafHash()), err
}
