package servecmd

import (
	"context"
	"fmt"
	"path/filepath"
	"runtime"
	"strings"

	"pinfold/audit"
	"pinfold/internal/platform/file"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	// scratchPerFact is a generous estimate of an audit's temporary files, in bytes.
	scratchPerFact = 1 << 10
	// shownFindings is how many findings an audit on the server stores.
	shownFindings = 20
)

// audit verifies the log for the board, as "pinfold audit verify" does. Its temporary files are beside the views, because a container
// may have no other writable disk. It verifies signatures on half of the cores, so that the gateway keeps serving.
func (f StoreFlags) audit(ctx context.Context, log eventlog.Log, progress func(checked, total uint64)) (*gatewayv1.AuditResult, error) {
	head, messages, err := audit.FromLog(ctx, log)
	if err != nil {
		return nil, err
	}
	scratch, total := filepath.Dir(f.view("audit")), uint64(head.Last)
	if free, _, known := file.Space(scratch); known && free < total*scratchPerFact+roomToStart {
		return nil, fmt.Errorf("the server's disk has %d MiB free, and the audit needs %d MiB", free>>20, (total*scratchPerFact+roomToStart)>>20+1)
	}
	progress(0, total)
	report, err := audit.Verify(ctx, f.Games, messages, audit.Options{
		Workers: max(1, runtime.GOMAXPROCS(0)/2), Scratch: scratch, Progress: func(checked uint64) { progress(checked, total) },
		Unfinished: true, Epoch: head.Epoch, Kept: head.Kept, LegacySteps: head.LegacySteps,
	})
	if err != nil {
		return nil, err
	}
	b := gatewayv1.AuditResult_builder{
		Verdict: report.Verdict, Facts: report.Facts, Friendships: report.Friendships, Medals: report.Medals, RulesAdopted: report.RulesAdopted,
		FindingCount: uint64(len(report.Findings)) + report.LeftOut,
	}
	for _, one := range report.Findings[:min(len(report.Findings), shownFindings)] {
		b.Findings = append(b.Findings, gatewayv1.AuditFinding_builder{
			Seq: uint64(one.Seq), Kind: string(one.Kind), Expected: excerpt(one.Expected), Found: excerpt(one.Found),
		}.Build())
	}
	if r := report.Rarity; r != nil {
		b.RarityChangeCount = uint64(len(r.Changes)) + r.LeftOut
		for _, c := range r.Changes[:min(len(r.Changes), shownFindings)] {
			c.Detail = excerpt(c.Detail)
			b.RarityChanges = append(b.RarityChanges, strings.ReplaceAll(c.String(), "\n  ", "; "))
		}
	}
	return b.Build(), nil
}

// excerpt returns the start of a text as valid UTF-8. A finding may quote a forged fact.
func excerpt(text string) string {
	const limit = 400
	runes := []rune(text)
	return string(runes[:min(len(runes), limit)])
}
