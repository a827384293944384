package main

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/bridge"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/internal/onboard/infer"
)

func addDraftSummary(table *textTable, r *infer.Result, restFile string) {
	words := table.words
	table.rowf("%s", words.Text("draft.input", noun("text").in(words).count(r.Texts), noun("signature").in(words).count(len(r.Signatures))))
	line := fmt.Sprintf("%s %.1f%%", countedPhrase{"draft matches", "drafts match"}.in(words).count(len(r.Drafts)), float64(1000*r.Matched/r.Texts)/10)
	for i, sum := 0, 0; i < len(r.Drafts)-1; i++ {
		if sum += r.Drafts[i].Texts; 10*sum >= 9*r.Texts {
			line += words.Sprintf("; the first %d match 90%%", i+1)
			break
		}
	}
	textsMatch := countedPhrase{"text matches", "texts match"}.in(words)
	switch rest := r.Texts - r.Matched; {
	case rest == 0:
		table.rowf("%s", words.Text("smppctl.sentence", line))
	case restFile == "":
		table.rowf("%s. %s no draft: --rest FILE saves them.", line, textsMatch.count(rest))
	default:
		table.rowf("%s. %s no draft: see %s.", line, textsMatch.count(rest), restFile)
	}
	if r.HeldOut > 0 {
		table.rowf("Expect about %.1f%% of new texts to match (measured on %s held out from trial drafts).",
			float64(1000*r.HeldOutMatched/r.HeldOut)/10, noun("text").in(words).count(r.HeldOut))
	}
}

// addDraftRows adds the proposed templates (drafts) and their warnings to the table. Then it
// adds the groups of texts for which no template was proposed.
func addDraftRows(table *textTable, r *infer.Result) {
	if len(r.Drafts) > 0 {
		table.rowf("")
		table.rowf("ID\tTEXTS\tCLASS\tDRAFT")
	}
	findings := check.All(r.Drafts)
	for _, d := range r.Drafts {
		table.rowf("%d\t%d\t%s\t%s", d.ID, d.Texts, table.words.ClassName(d.Class), d.Text)
		for _, f := range findings[d] {
			table.rowf("\t\t\t  %s", f.In(table.words))
		}
	}
	if len(r.Omitted) > 0 {
		table.rowf("")
		table.rowf("TEXTS\tNO DRAFT BECAUSE\tWORDING")
	}
	const maxOmitted = 20
	for _, o := range r.Omitted[:min(len(r.Omitted), maxOmitted)] {
		table.rowf("%d\t%s\t%s", o.Texts, table.words.Explain(o.Reason), o.Text)
	}
	if more := len(r.Omitted) - maxOmitted; more > 0 {
		table.rowf("and %d more wordings", more)
	}
}

// addDraftSignatures adds a table row for each SMS signature (sender name) found in the input.
// It asks the node for each signature's approval state at Alibaba Cloud and the carriers. If
// the node does not respond, the approval columns are omitted.
func addDraftSignatures(cmd *cobra.Command, table *textTable, node adminapi.Client, r *infer.Result) {
	var catalogs adminapi.Catalogs
	var err error
	if len(r.Signatures) > 0 {
		ctx, cancel := context.WithTimeout(cmd.Context(), 5*time.Second)
		defer cancel()
		catalogs, err = adminapi.GetCatalog.Call(ctx, node, adminapi.Empty{}, nil)
	}
	table.rowf("")
	if len(catalogs.Accounts) == 0 {
		table.rowf("SIGNATURE\tTEXTS")
	} else {
		table.rowf("SIGNATURE\tTEXTS\t%s\tALIBABA CLOUD\tMOBILE\tUNICOM\tTELECOM\tNOTE", cloudAccountHeading(table.out, table.words))
	}
	for _, s := range r.Signatures {
		if len(catalogs.Accounts) == 0 {
			table.rowf("%s\t%d", s.Name, s.Texts)
		}
		for i := range catalogs.Accounts {
			addSignatureState(table, s, &catalogs.Accounts[i])
		}
	}
	if r.Unsigned > 0 {
		table.rowf("%s\t%d", table.words.Text("smppctl.no_signature"), r.Unsigned)
	}
	if err != nil {
		table.rowf("The states at Alibaba Cloud and the carriers are unknown: %s", oneLine(table.words.CallError(err)))
	}
}

func addSignatureState(table *textTable, s *drafts.Signature, c *bridge.CatalogStatus) {
	state, carriers := signatureState(c, s.Name), [3]string{"-", "-", "-"}
	var notes []string
	switch state {
	case bridge.AuditAbsent:
		notes = append(notes, table.words.Sprintf("use template file --sign %s", s.Name))
	case bridge.AuditPassed:
		carriers, notes = registrationCells(table.words, c, s.Name)
	}
	table.rowf("%s\t%d\t%s\t%s\t%s\t%s\t%s\t%s", s.Name, s.Texts, c.Account, approvalCell(table.out, table.words, state),
		carriers[0], carriers[1], carriers[2], cmp.Or(strings.Join(notes, "; "), "-"))
}
