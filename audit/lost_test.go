package audit_test

import (
	"slices"
	"strings"
	"testing"

	"pinfold/audit"
	"pinfold/internal/domain/fact"
	"pinfold/internal/proof/merkle"
)

// TestLostByRestore holds checkpoints of three epochs against a log that was restored twice: each holds up to what the next restore
// took over, and says nothing behind that. One that does not hold before is a fault as ever.
func TestLostByRestore(t *testing.T) {
	w, at := restoredWorld(t)
	messages := w.messages()
	last := len(messages)
	of := func(epoch uint32, list []merkle.Checkpoint) []merkle.Checkpoint {
		for i := range list {
			list[i].Epoch = epoch
		}
		return list
	}
	lost := func(epoch uint32, size int) []merkle.Checkpoint {
		return []merkle.Checkpoint{{Games: verifyGames, Size: fact.Seq(size), Root: merkle.Hash{byte(size), 1}, Epoch: epoch}}
	}
	first, second := int(at[0]-1), int(at[1]-1)
	for name, tt := range map[string]struct {
		kept  []merkle.Checkpoint
		holds uint64
		want  []audit.Kind
		at    fact.Seq // of the first finding
	}{
		"of each epoch what the next one took over": {kept: slices.Concat(keep(t, messages, first), of(2, keep(t, messages, first, second)), of(3, keep(t, messages, second, last))), holds: 3},
		"of the first, one more":                    {kept: lost(0, first+1), want: []audit.Kind{audit.LostByRestore}, at: at[0]},
		"of the first, beyond the end":              {kept: slices.Concat(keep(t, messages, first), lost(0, last+9)), holds: 1, want: []audit.Kind{audit.LostByRestore}, at: at[1]},
		"of the second, one more":                   {kept: lost(2, second+1), want: []audit.Kind{audit.LostByRestore}, at: at[1]},
		"two that were signed for different logs":   {kept: slices.Concat(lost(0, second+1), of(3, keep(t, messages, second+1))), holds: 1, want: []audit.Kind{audit.LostByRestore}, at: at[1]},
		"of the second, of what it took over":       {kept: lost(2, first), want: []audit.Kind{audit.RewrittenSince}, at: 1},
		"of the last, which does not hold":          {kept: lost(3, last), want: []audit.Kind{audit.RewrittenSince}, at: 1},
		"of the last, beyond the end":               {kept: lost(3, last+1), want: []audit.Kind{audit.Cut}, at: fact.Seq(last) + 1},
	} {
		t.Run(name, func(t *testing.T) {
			r := verify(t, messages, audit.Options{Epoch: 3, Kept: at[1] - 1, Checkpoints: tt.kept})
			var kinds []audit.Kind
			for _, f := range r.Findings {
				kinds = append(kinds, f.Kind)
			}
			want := audit.Clean
			if len(tt.want) > 0 {
				want = tt.want[0].Verdict()
			}
			if !slices.Equal(kinds, tt.want) || r.Verdict != want || r.Checkpoints != tt.holds || len(kinds) > 0 && r.Findings[0].Seq != tt.at {
				t.Errorf("got %s, %d hold, %+v; want %s, %d, %v at %d", r.Verdict, r.Checkpoints, r.Findings, want, tt.holds, tt.want, tt.at)
			}
		})
	}
}

// TestAbandonedEpoch audits a log that went from epoch 1 to epoch 3, because the second restore ignored epoch 2.
func TestAbandonedEpoch(t *testing.T) {
	w, _ := cleanWorld(t)
	before := w.messages()
	kept := fact.Seq(len(before))
	w.add(fact.Restored{Epoch: 3, Kept: kept, Root: rootOf(t, before), Operator: "desk-3"})
	w.add(fact.TimePassed{Time: w.now})
	for name, tt := range map[string]struct {
		epoch uint32
		root  merkle.Hash
		want  []audit.Kind
	}{
		"the abandoned epoch matches": {2, rootOf(t, before), nil},
		"the abandoned epoch differs": {2, merkle.Hash{1}, []audit.Kind{audit.LostByRestore}},
		"the first epoch differs":     {0, merkle.Hash{1}, []audit.Kind{audit.RewrittenSince}},
		"the current epoch differs":   {3, merkle.Hash{1}, []audit.Kind{audit.RewrittenSince}},
		"a later epoch differs":       {4, merkle.Hash{1}, []audit.Kind{audit.RewrittenSince}},
	} {
		t.Run(name, func(t *testing.T) {
			saved := merkle.Checkpoint{Games: verifyGames, Size: kept, Root: tt.root, Epoch: tt.epoch}
			r := verify(t, w.messages(), audit.Options{Epoch: 3, Kept: kept, Checkpoints: []merkle.Checkpoint{saved}})
			var kinds []audit.Kind
			for _, f := range r.Findings {
				kinds = append(kinds, f.Kind)
			}
			if !slices.Equal(kinds, tt.want) || (r.Checkpoints == 1) != (tt.want == nil) {
				t.Errorf("got %+v and %d matching checkpoints, want %v", r.Findings, r.Checkpoints, tt.want)
			}
		})
	}

	differs := merkle.Checkpoint{Games: verifyGames, Size: kept, Root: merkle.Hash{1}, Epoch: 2}
	r := verify(t, w.messages(), audit.Options{Checkpoints: append(keep(t, before, 3), differs)})
	if len(r.Findings) != 1 || !strings.Contains(r.Findings[0].Found, "may differ from sequence 4 on") {
		t.Errorf("got %+v, want one finding that starts after the last matching checkpoint", r.Findings)
	}
	conflicting := differs
	conflicting.Root = merkle.Hash{2}
	r = verify(t, w.messages(), audit.Options{Checkpoints: []merkle.Checkpoint{differs, conflicting}})
	if !slices.ContainsFunc(r.Findings, func(f audit.Finding) bool { return f.Kind == audit.Equivocation }) {
		t.Errorf("got %+v, want an equivocation for two roots of one size and epoch", r.Findings)
	}
}
