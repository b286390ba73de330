package audit_test

import (
	"testing"

	"pinfold/audit"
	"pinfold/internal/domain/fact"
	"pinfold/internal/proof/merkle"
)

func TestVerifyCosigned(t *testing.T) {
	w, restored := restoredWorld(t)
	messages := w.messages()
	last := fact.Seq(len(messages))
	// checkpoint returns one of this size, under the origin of the epoch that starts at first.
	checkpoint := func(size fact.Seq, epoch uint32, first fact.Seq) merkle.Checkpoint {
		leaf, err := merkle.Leaf(messages[first-1])
		if err != nil {
			t.Fatal(err)
		}
		c := keep(t, messages, int(size))[0]
		c.Epoch, c.LogID = epoch, merkle.LogID(leaf)
		return c
	}
	early, newest := checkpoint(5, 0, 1), checkpoint(last, 3, restored[1])
	forked := newest
	forked.Root[0]++
	for name, tt := range map[string]struct {
		cosigned []merkle.Checkpoint
		want     fact.Seq // 0 = unwitnessed
	}{
		"none":                        {},
		"before the restores":         {[]merkle.Checkpoint{early}, 5},
		"the largest counts":          {[]merkle.Checkpoint{newest, early}, last},
		"another root":                {[]merkle.Checkpoint{forked, early}, 5},
		"an invented ID":              {[]merkle.Checkpoint{checkpoint(5, 0, 2)}, 0},
		"an invented epoch":           {[]merkle.Checkpoint{checkpoint(5, 2, 1)}, 0},
		"the origin before a restore": {[]merkle.Checkpoint{checkpoint(last, 2, restored[0])}, 0},
		"the plain origin":            {keep(t, messages, 5), 0},
	} {
		r := verify(t, messages, audit.Options{Cosigned: tt.cosigned, RequireCosigned: true})
		if tt.want == 0 {
			if r.Witnessed != nil || r.Verdict != audit.Broken || r.Findings[0].Kind != audit.Unwitnessed {
				t.Errorf("%s: got %+v and %v, want UNWITNESSED", name, r.Witnessed, r.Findings)
			}
		} else if r.Witnessed == nil || r.Witnessed.Size != tt.want || r.Verdict != audit.Clean {
			t.Errorf("%s: got %+v and %v, want size %d", name, r.Witnessed, r.Findings, tt.want)
		}
	}

	// The witnesses cosigned the start of the log, and not the later checkpoint.
	r := verify(t, messages, audit.Options{Checkpoints: []merkle.Checkpoint{early, newest}, Cosigned: []merkle.Checkpoint{early}, RequireCosigned: true})
	if r.Verdict != audit.Broken || r.Findings[0].Kind != audit.Unwitnessed || r.Findings[0].Seq != early.Size+1 {
		t.Errorf("with a later checkpoint that is not cosigned: got %v, want UNWITNESSED at %d", r.Findings, early.Size+1)
	}
}
