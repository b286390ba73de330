package cmdutil

import (
	"context"
	"time"

	"pinfold/cmd/internal/cli/eventdir"
	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
)

// RulesInForce asks the running server of an event directory for its current rules.
func RulesInForce(ctx context.Context, dir string) (fact.Rules, error) {
	event, err := eventdir.Open(dir)
	if err == nil {
		err = event.CheckRunning()
	}
	if err != nil {
		return fact.Rules{}, err
	}
	gateway, err := CAFlag{CA: event.Server.TLSCert}.Dial(event.Server.Gateway)
	if err != nil {
		return fact.Rules{}, err
	}
	defer gateway.Close()
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	answer, err := gateway.Operator(TokenSource(event.OperatorKey())).Rules(ctx)
	if err != nil {
		return fact.Rules{}, err
	}
	return eventlog.RulesFromProto(answer.GetRules())
}
