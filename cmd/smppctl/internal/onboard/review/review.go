// Package review asks the user which drafts (proposed templates) should be submitted to Alibaba
// Cloud for approval. It reads one answer per line, so the input can be a terminal or a pipe.
package review

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"

	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs/textfile"
)

// Help lists the answers that the user can give.
const Help = `  y                     agree: the draft may be filed
  e [TEXT]              edit the text; write \n for a line break
  s                     skip the draft
  j [ID]                join another draft into this one
  q                     quit
  u                     undo the changes to this draft
  o                     match only the new wording, not the clients' old wording
  w                     widen each name that takes only a few Chinese characters
  whole                 file the whole text of a shortened code as a notice
  class CLASS           set the class: otp, notice or promotion
  attribute NAME VALUE  set the attribute of a variable
  example NAME VALUE    set the invented value that the auditor gets
  signature NAME        set the signature for the audit
  description TEXT      explain the purpose to the auditor`

// Options control which drafts are reviewed, and how.
type Options struct {
	Rejected bool // review rejected and cancelled drafts instead of new ones
	// AgreeOver accepts frequently used drafts without a prompt. Such a draft must be new, need
	// no review, and cover more than AgreeOver SMS texts. Zero turns this off.
	AgreeOver int

	International bool // mark accepted drafts for use outside mainland China

	Words *wording.Language // of the dialogue; nil means English
}

func (o Options) selects(d *drafts.Draft) bool {
	if o.Rejected {
		return d.State == drafts.Rejected || d.State == drafts.Cancelled
	}
	return d.State == drafts.Unfiled && (!d.Agreed || check.Draft(d).HasError())
}

type dialogue struct {
	path  string
	file  *drafts.File
	in    *bufio.Scanner
	out   io.Writer
	words *wording.Language
	quit  bool
}

// Run reviews the drafts in a file. It saves the file after each draft.
func Run(path string, in io.Reader, out io.Writer, o Options) error {
	f, err := drafts.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	r := &dialogue{path: path, file: f, in: bufio.NewScanner(in), out: out, words: cmp.Or(o.Words, wording.Languages()[wording.English])}
	if o.AgreeOver > 0 {
		if err := r.agreeOver(o.AgreeOver); err != nil {
			return err
		}
	}
	for done := map[int]bool{}; ; {
		if err := f.Reload(); err != nil {
			return err
		}
		i := slices.IndexFunc(f.Drafts, func(d *drafts.Draft) bool { return !done[d.ID] && o.selects(d) })
		if i < 0 || r.quit {
			break
		}
		d := f.Drafts[i]
		if done[d.ID], err = r.review(d, o.International); err != nil {
			return err
		}
	}
	agreed := slices.DeleteFunc(slices.Clone(f.Drafts), func(d *drafts.Draft) bool { return !d.Agreed })
	r.say("%d of %d drafts are agreed.", len(agreed), len(f.Drafts))
	if slices.ContainsFunc(agreed, (*drafts.Draft).AwaitsFiling) {
		r.say("Next: smppctl template file %s %s", path, drafts.FilingFlags)
	}
	return r.in.Err()
}

func (r *dialogue) agreeOver(texts int) error {
	n, advised := 0, false
	for d, findings := range check.All(r.file.Drafts) {
		if d.State == drafts.Unfiled && !d.Agreed && d.Texts > texts && !check.NeedsReview(d, findings) {
			d.Agreed = true
			n++
			advised = advised || len(findings) > 0
			for _, f := range findings {
				r.say("%s:%d: draft %d: %s", r.path, d.Line, d.ID, r.words.Explain(f.Cause))
			}
			r.noteNames(d, r.words.Sprintf(`Set "agreed: false" in draft %d, review it, and answer "w"`, d.ID))
		}
	}
	r.say("Agreed to %d drafts with more than %d texts and no warning.", n, texts)
	if advised {
		r.say("The advice above did not count as a warning. Read it before you file these drafts.")
	}
	return r.file.Save()
}

// review shows one draft and processes the user's answers. It returns false if the draft must
// be reloaded and shown again.
func (r *dialogue) review(d *drafts.Draft, international bool) (done bool, err error) {
	original := *d
	d.Variables = slices.Clone(d.Variables)
	d.International = d.International || international
	r.show(d)
	for {
		answer, argument, _ := strings.Cut(r.ask("[y]es [e]dit [s]kip [j]oin [q]uit [?]"), " ")
		switch answer = strings.ToLower(textfile.Fold(answer)); {
		case r.quit, answer == "q", answer == "quit":
			r.quit = true
		case answer == "u", answer == "undo":
			return false, nil
		case answer == "s", answer == "skip", answer == "n", answer == "no":
		case answer == "y", answer == "yes":
			if check.Draft(d).HasError() {
				r.say("This draft has errors. Edit it or skip it.")
				continue
			}
			d.Agreed = true
			return r.save(original)
		default:
			if err := r.change(d, answer, strings.TrimSpace(argument)); errors.Is(err, errUnknownAnswer) {
				fmt.Fprintln(r.out, r.words.Sprintf(Help))
			} else if err != nil {
				r.say("Not changed: %v.", err)
			} else {
				d.Agreed = false
				r.show(d)
			}
			continue
		}
		d.International = original.International
		return r.save(original)
	}
}

// save writes the drafts file. If the draft was edited on disk during the prompt, save writes
// nothing and returns false. This prevents the user from agreeing to a text that was never
// shown.
func (r *dialogue) save(original drafts.Draft) (saved bool, err error) {
	content, err := drafts.Load(r.path)
	if err != nil {
		return false, err
	}
	if onDisk := content.Draft(original.ID); onDisk != nil {
		if onDisk.Line = original.Line; reflect.DeepEqual(*onDisk, original) {
			return true, r.file.Save()
		}
	}
	r.say("Draft %d was edited in the file meanwhile. Your answers for it were not saved.", original.ID)
	return false, nil
}

func (r *dialogue) show(d *drafts.Draft) {
	r.say("")
	r.say("Draft %d: %s, %d texts, signature %s", d.ID, r.words.ClassName(d.Class), d.Texts,
		cmp.Or(d.Signature, r.words.Text("smppctl.no_signature")))
	if d.International {
		r.say("  numbers: international")
	}
	for _, sample := range d.Samples[:min(len(d.Samples), 3)] {
		r.say("  sample:  %s", sample)
	}
	if d.ClientText != "" {
		r.say("  clients: %s", d.ClientText)
	}
	r.say("  draft:   %s", d.Text)
	for _, v := range d.UsedVariables() {
		r.say("           ${%s}: %s", v.Name, v.Attribute)
	}
	if d.State != drafts.Unfiled {
		r.say("  %s %s: %s", d.Code, r.words.Label("review_state.", string(d.State)), cmp.Or(d.Reason, r.words.Sprintf("no reason is known")))
	}
	for _, f := range check.All(r.file.Drafts)[d] {
		r.say("  %s", f.In(r.words))
	}
	r.noteNames(d, r.words.Sprintf(`Answer "w"`))
	for _, hint := range check.Hints(d) {
		r.say("  note: %v", hint)
	}
	r.showExample(d)
}

// showExample shows what the auditor gets, and asks for the values that no rule can invent.
func (r *dialogue) showExample(d *drafts.Draft) {
	example, open := check.ForAuditor(d)
	if example != d.Text && !d.IsVerbatim() {
		r.say("  example: %s", example)
	}
	for _, name := range open {
		r.say(`  note: the auditor needs an invented value for ${%s}. Answer "example %[1]s VALUE".`, name)
	}
}

// noteNames says which variables refuse longer names, because a sample seldom has one.
func (r *dialogue) noteNames(d *drafts.Draft, cure string) {
	for _, v := range d.ForClients().UsedVariables() {
		if takesChineseName(v) {
			r.say(`  note: ${%s} takes only names of 2 to 5 Chinese characters, not "Tom Smith" or 阿依古丽·买买提.`, v.Name)
			r.say("        %s to allow 35 characters in any script (the attribute others).", cure)
		}
	}
}

// say prints one line. Line breaks in texts are shown as \n.
func (r *dialogue) say(format string, args ...any) {
	fmt.Fprintln(r.out, strings.ReplaceAll(r.words.Sprintf(format, args...), "\n", `\n`))
}

// ask returns the next line of input. At the end of the input it sets r.quit.
func (r *dialogue) ask(prompt string) string {
	fmt.Fprint(r.out, r.words.Sprintf(prompt)+": ")
	if r.quit = r.quit || !r.in.Scan(); r.quit {
		r.say("")
		return ""
	}
	line, err := textfile.Decode(r.in.Bytes())
	if err != nil {
		r.say("The answer is not UTF-8 or GB18030 text.")
	}
	return strings.TrimSpace(line)
}
