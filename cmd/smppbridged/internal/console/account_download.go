package console

import (
	"io"
	"net/http"
	"strconv"
	"strings"

	"smppbridge/bridge/provider"
	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/internal/sheet/spreadsheet"
	"smppbridge/configs/shell"
)

// These are the downloads of the page "Migration".
const (
	draftsFile = "drafts.yaml"
	leftFile   = "left.csv"
)

const draftsHeader = `# Proposed templates, without sample texts. Fixed text can still have a customer's name.
# Next: smppctl template review ` + draftsFile + "\n\n"

// A draftsDownload has the drafts of the table, and the commands that stand beside its button.
type draftsDownload struct {
	Drafts []*drafts.Draft
	// Each command is a list of words, because a line must not break inside a flag.
	Filing   [][]string // review and file the drafts
	Adopting [][]string // add a template whose wording was changed in the review

	HasRejected, HasContacts, NeedsProof bool
}

func newDraftsDownload(account string, rows []groupView) draftsDownload {
	command := func(name string, flags ...string) []string {
		return append([]string{"smppctl", "template", name, draftsFile}, flags...)
	}
	v := draftsDownload{
		Adopting: [][]string{command("follow"), command("adopt", "--account", shell.Quote(account))},
	}
	for _, row := range rows {
		if row.Form == nil || row.Form.Futile != "" {
			continue
		}
		d := row.draftToFile()
		d.ID = len(v.Drafts) + 1
		v.Drafts, v.HasRejected = append(v.Drafts, d), v.HasRejected || d.State == drafts.Rejected
		v.HasContacts = v.HasContacts || len(row.Form.Application.Contacts) > 0
		v.NeedsProof = v.NeedsProof || check.NeedsProof(row.Form.Application)
	}
	flags := drafts.FilingFlags
	if v.HasContacts {
		flags += " " + drafts.ContactFlags
	}
	if v.NeedsProof {
		flags += " " + drafts.ProofFlags
	}
	v.Filing = [][]string{command("review"), command("file", strings.Fields(flags)...)}
	return v
}

// draftToFile returns the row's draft for a drafts file. With its state, smppctl files no template
// twice, and corrects a rejected one under its code.
func (v *groupView) draftToFile() *drafts.Draft {
	d := new(*v.Form.Draft)
	d.RemoveSamples()
	for i, variable := range v.Form.Draft.Variables {
		if d.Uses(variable.Name) { // The command declares the same numbers as the page.
			d.Variables[i].Hotlines = variable.Hotlines
		}
	}
	d.Texts = v.Texts
	states := map[provider.AuditState]drafts.State{provider.AuditPending: drafts.InAudit, provider.AuditRejected: drafts.Rejected}
	if filed := v.Filed; filed != nil && states[filed.State] != drafts.Unfiled {
		d.State, d.Code, d.FiledText, d.Reason = states[filed.State], filed.Code, filed.Text, filed.Reason
	}
	return d
}

func downloadDrafts(r *request) error {
	v, err := readTexts(r, draftsFile)
	if err != nil {
		return err
	}
	if len(v.Download.Drafts) == 0 {
		return r.refuse(http.StatusNotFound, "move.no_download")
	}
	data, err := (&drafts.Content{Texts: v.Texts, Drafts: v.Download.Drafts}).Marshal()
	if err != nil {
		return err
	}
	return r.sendFile(draftsFile, "application/yaml", draftsHeader+string(data))
}

// downloadLeft sends all texts without template or draft, with digits and codes hidden as on the page.
func downloadLeft(r *request) error {
	v, err := readTexts(r, leftFile)
	if err != nil {
		return err
	}
	if len(v.Left) == 0 {
		return r.refuse(http.StatusNotFound, "move.no_download")
	}
	number := r.t("texts.number")
	if v.Estimated {
		number += " " + r.t("texts.estimate")
	}
	lines := []string{spreadsheet.BOM, spreadsheet.Line([]string{r.t("texts.left_text"), number})}
	for _, left := range v.Left {
		lines = append(lines, spreadsheet.Line([]string{spreadsheet.Text(left.Text), strconv.Itoa(left.Texts)}))
	}
	return r.sendFile(leftFile, "text/csv", strings.Join(lines, ""))
}

// sendFile answers with a download. It always returns nil.
func (r *request) sendFile(name, mediaType, content string) error {
	r.w.Header().Set("Content-Type", mediaType+"; charset=utf-8")
	r.w.Header().Set("Content-Disposition", `attachment; filename="`+name+`"`)
	_, _ = io.WriteString(r.w, content) // fails only if the client has disconnected
	return nil
}
