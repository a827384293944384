package console

import (
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/smppbridged/internal/onboard/coverage"
)

// TestEachStateOfMovingASystem tries each trouble alone and with each later one. The earlier one
// decides the next action.
func TestEachStateOfMovingASystem(t *testing.T) {
	texts := func(v *textsView, o coverage.Outcome, rows ...standing) {
		v.Texts, v.Counts[o] = v.Texts+1, v.Counts[o]+1
		for _, s := range rows {
			v.Rows = append(v.Rows, groupView{Group: new(coverage.Group), Standing: s})
		}
	}
	troubles := []struct {
		next, answer string
		cause        func(*textsView)
	}{
		{"add_all", "Not ready", func(v *textsView) { texts(v, coverage.Waiting, toAdd); v.Batch.Groups = []*coverage.Group{{}} }},
		{"kept", "have a template", func(v *textsView) { v.Sendable = 1 }},
		{"add", "Not ready", func(v *textsView) { texts(v, coverage.Waiting, toAdd) }},
		{"correct", "Not ready", func(v *textsView) { texts(v, coverage.Waiting, toCorrect) }},
		{"file", "Not ready", func(v *textsView) { texts(v, coverage.Waiting, toFile) }},
		{"signature", "Not ready", func(v *textsView) {
			texts(v, coverage.Waiting, toFile)
			v.Listed, v.Rows[len(v.Rows)-1].Signature.Name = time.Now(), "青山医院"
		}},
		{"cure", "Not ready", func(v *textsView) { texts(v, coverage.Blocked, isBlocked) }},
		{"wait", "Not ready", func(v *textsView) { texts(v, coverage.Waiting, inAudit) }},
		{"check", "have a template", func(v *textsView) { v.Checked = false }},
		{"unsure", "may reject", func(v *textsView) { texts(v, coverage.Unsure, isUnsure) }},
		{"left", "1 message would not", func(v *textsView) { texts(v, coverage.Rare) }},
		{"left", "1 message would not", func(v *textsView) { texts(v, coverage.Impossible, isImpossible) }},
		{"watch", "collected messages", func(v *textsView) { v.ShowsSample = true }},
		{"changed", "arrive changed", func(v *textsView) { v.Changed = 1 }},
		{"decide", "fallback", func(v *textsView) { texts(v, coverage.Fallback) }},
		{"decide", "checked messages", func(v *textsView) { v.Estimated = true }},
		{"decide", "have a template", func(v *textsView) { v.Doubts = []doubt{{}} }},
		{"decide", "have a template", func(v *textsView) { v.Caveats = []string{""} }},
		{"switch", "You can switch", func(*textsView) {}},
	}
	for i, first := range troubles {
		for _, second := range troubles[i:] {
			v := &textsView{MayRead: true}
			v.Counts, v.Upload.Shown, v.Checked = map[coverage.Outcome]int{}, true, true
			texts(v, coverage.Sent, isSent)
			first.cause(v)
			second.cause(v)
			p := newProgress(&request{words: english}, v, v.circumstances)
			answer, isAlone := p.Verdict.Sentence, second.next == "switch"
			if p.Next.Name != first.next || isAlone && !strings.Contains(answer, first.answer) {
				t.Errorf("%s and %s: next action %s, answer %q; want %[1]s and %[5]q", first.next, second.next, p.Next.Name, answer, first.answer)
			}
			if isLossy := v.Counts[coverage.Sent] < v.Texts || v.Changed > 0; isLossy && p.Verdict.State == stateFine {
				t.Errorf("%s and %s: the answer %q is green", first.next, second.next, answer)
			}
			words := answer + p.Verdict.Detail + english.Text("move.next."+p.Next.Name)
			if p.Next.IsOptional() {
				words += english.Text("move.next." + p.Next.Name + ".skip")
			}
			if strings.Contains(words, "move.") {
				t.Errorf("a key has no words: %s", words)
			}
		}
	}
}

func TestDownloadedDraftHasItsState(t *testing.T) {
	for audit, want := range map[provider.AuditState]drafts.State{
		provider.AuditPending: drafts.InAudit, provider.AuditRejected: drafts.Rejected, provider.AuditPassed: drafts.Unfiled,
	} {
		row := groupView{Group: &coverage.Group{Filed: &provider.CatalogTemplate{Code: "SMS_1", State: audit}}, Form: &draftForm{Draft: &drafts.Draft{}}}
		if d := row.draftToFile(); d.State != want || (d.Code == "") != (want == drafts.Unfiled) {
			t.Errorf("the draft of a template that is %s has the state %q and the code %q, want %q", audit, d.State, d.Code, want)
		}
	}
}
