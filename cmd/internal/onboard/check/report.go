package check

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs/i18n"
)

// Report checks all drafts (proposed templates) in c and prints the errors and warnings. An
// error makes Report fail only if the operator has marked the draft as agreed. The callback
// reports whether Alibaba Cloud has approved an SMS signature (sender name). If the callback is
// nil, Report uses the approval states recorded in c.
func Report(out io.Writer, words *wording.Language, path string, c *drafts.Content, approved func(signature string) bool) error {
	if approved == nil {
		approved = func(name string) bool {
			s := c.Signature(name)
			// Accept a signature that smppctl never submitted. It may have been approved
			// without smppctl.
			return s == nil || s.State == drafts.Unfiled || s.State == drafts.Approved
		}
	}
	var b strings.Builder
	var errorCount, warnings int
	var result error
	found := All(c.Drafts)
	for _, d := range c.Drafts {
		fs := found[d]
		if d.State == drafts.Approved {
			fs = Clients(d)
		} else if !d.International {
			fs.signature(d.Signature, approved)
		}
		for _, f := range fs {
			fmt.Fprintln(&b, words.Sprintf("%s:%d: draft %d: %s", path, d.Line, d.ID, strings.ReplaceAll(f.In(words), "\n", " ")))
			if f.Error {
				errorCount++
			} else {
				warnings++
			}
		}
		if d.Agreed && fs.HasError() {
			result = i18n.Errorf("some drafts that are marked as agreed have errors")
		}
	}
	fmt.Fprintln(&b, words.Sprintf("%s: %d drafts, %d errors, %d warnings", path, len(c.Drafts), errorCount, warnings))
	_, err := io.WriteString(out, b.String())
	return errors.Join(err, result)
}

func (fs *Findings) signature(name string, approved func(string) bool) {
	if name == "" {
		fs.warn("names no signature: the audit needs an approved one")
		return
	}
	for _, f := range template.LintSignature(name) {
		fs.add(f.Warning, i18n.Errorf("%s %v", name, errors.New(f.Text)))
	}
	if !approved(name) {
		fs.fail("has the signature %s, which is not approved", name)
	}
}

// Hints returns what the commands say about an unfiled draft besides its findings. A hint does not
// keep a review from agreeing without a question.
func Hints(d *drafts.Draft) (hints []error) {
	if d.State == drafts.InAudit || d.State == drafts.Approved {
		return nil
	}
	if d.IsVerbatim() {
		hints = append(hints, i18n.Errorf("all its texts are the same, so this is a real text: check it for names before you file it"))
	}
	switch {
	case d.PrefersWhole():
		hints = append(hints, i18n.Errorf(`the code seems of no use without the rest: answer "whole" in the review to file the whole text as a notice`))
	case d.Whole() != nil:
		hints = append(hints, i18n.Errorf(`the answer "whole" in the review files the whole text as a notice, which the auditor may refuse`))
	}
	return hints
}
