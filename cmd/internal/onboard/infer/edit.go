package infer

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/configs/i18n"
)

// An Edit is a person's change of a draft. It names a place in the clients' wording of the unedited
// draft, so the order of edits does not matter, and each can be undone alone.
type Edit struct {
	// Part counts the fixed texts and the variables from 0. The fixed texts have the even numbers,
	// and can be empty.
	Part int
	// The bytes From:To of the part become a variable. If both are 0, the part is a variable, and its
	// most frequent value becomes fixed text.
	From, To int
}

// Fixes reports whether the edit turns a variable into fixed text.
func (e Edit) Fixes() bool { return e.To == 0 }

// An Editor applies edits to a draft.
type Editor struct {
	draft     *drafts.Draft
	variables []drafts.Variable
	parts     []string // a variable's part has its most frequent value
}

// NewEditor returns an editor for a draft. The map has the values of its texts, by variable.
func NewEditor(d *drafts.Draft, values map[string][]string) *Editor {
	e := &Editor{draft: d, variables: d.ForClients().UsedVariables()}
	for i, fixed := range drafts.Placeholder.Split(d.ForClients().Text, -1) {
		if e.parts = append(e.parts, fixed); i < len(e.variables) {
			e.parts = append(e.parts, mostFrequent(frequencies(values[e.variables[i].Name])))
		}
	}
	return e
}

// Words returns the text that an edit turns into a variable, or into fixed text. It returns "" if the
// draft has no such place.
func (e *Editor) Words(edit Edit) string {
	if edit.Part < 0 || edit.Part >= len(e.parts) {
		return ""
	}
	part := e.parts[edit.Part]
	switch {
	case edit.Fixes() && edit.Part%2 == 1:
		return part
	case edit.From < 0 || edit.From > edit.To || edit.To > len(part) || !utf8.ValidString(part[edit.From:edit.To]):
		return ""
	}
	return part[edit.From:edit.To]
}

// Find returns an edit for each place where the words are still fixed text after the edits made.
func (e *Editor) Find(words string, made []Edit) (found []Edit) {
	for i, part := range e.parts {
		for from := range part {
			edit := Edit{i, from, from + len(words)}
			isFree := !slices.ContainsFunc(made, edit.overlaps) && !slices.ContainsFunc(found, edit.overlaps)
			if words != "" && strings.HasPrefix(part[from:], words) && isFixed(i, made) && isFree {
				found = append(found, edit)
			}
		}
	}
	return found
}

func (e Edit) overlaps(other Edit) bool {
	return e.Part == other.Part && e.From < other.To && other.From < e.To
}

func isFixed(part int, edits []Edit) bool {
	return part%2 == 0 || slices.Contains(edits, Edit{Part: part})
}

// Apply returns a copy of the draft with the edits. It skips an edit whose place does not exist, or
// is a variable already. It fails if the edits give the draft an error.
func (e *Editor) Apply(edits []Edit) (*drafts.Draft, error) {
	w := rewording{taken: slices.Clone(e.variables)}
	edits = slices.SortedStableFunc(slices.Values(edits), func(a, b Edit) int { return a.From - b.From })
	for i, part := range e.parts {
		if !isFixed(i, edits) {
			w.addVariable(e.variables[i/2])
			continue
		}
		done := 0
		for _, edit := range edits {
			if edit.Part == i && !edit.Fixes() && edit.From >= done && e.Words(edit) != "" {
				w.fixed += part[done:edit.From]
				v := w.newVariable()
				if hasSymbols(e.Words(edit)) {
					v.Holds = drafts.Symbols
				}
				w.addVariable(v)
				done = edit.To
			}
		}
		w.fixed += part[done:]
	}
	d := *e.draft
	d.Text, d.ClientText, d.Variables = w.text+acceptedMarks.Replace(w.fixed), "", w.variables
	tellsOfCut := func(note string) bool { return note == errShortened.Error() || note == errLinkLeftOut.Error() }
	d.Notes = slices.DeleteFunc(slices.Clone(d.Notes), tellsOfCut)
	d.Former = append([]*drafts.Draft{e.draft}, d.Former...)
	switch {
	case d.Class == drafts.OTP && !d.Uses("code"):
		return nil, i18n.Errorf("the one-time code must stay a variable of its own")
	case d.Class == drafts.OTP:
		keepOnlyCode(&d)
	case d.Class == drafts.Promotion && e.draft.ClientText != "":
		moveOptOut(&d)
	case d.Class == drafts.Notice:
		leaveOutLinks(&d, longIDsOf(e.draft))
	}
	return &d, newError(e.draft, &d)
}

// newError returns an error of the edited draft, unless the draft had one before.
func newError(before, after *drafts.Draft) error {
	for _, f := range check.Draft(after) {
		if f.Error && !check.Draft(before).HasError() {
			return f.Cause
		}
	}
	return nil
}

// A rewording builds the text of an edited draft from left to right.
type rewording struct {
	text      string // up to the last variable
	fixed     string // after that variable
	variables []drafts.Variable
	taken     []drafts.Variable // their names are in use
}

// addVariable joins a variable with the one before it, unless fixed text separates them. Alibaba
// Cloud rejects adjacent variables.
func (w *rewording) addVariable(v drafts.Variable) {
	if last := len(w.variables) - 1; last >= 0 && strings.TrimSpace(w.fixed) == "" {
		earlier := w.variables[last]
		w.text, w.fixed, w.variables = strings.TrimSuffix(w.text, "${"+earlier.Name+"}"), "", w.variables[:last]
		holds := cmp.Or(earlier.Holds, v.Holds)
		switch {
		case isOpen(earlier):
			v = earlier
		case !isOpen(v):
			v = w.newVariable()
		}
		v.Holds = holds
	}
	w.text, w.fixed = w.text+acceptedMarks.Replace(w.fixed)+"${"+v.Name+"}", ""
	w.variables = append(w.variables, v)
}

// isOpen reports whether a variable is a result of newVariable.
func isOpen(v drafts.Variable) bool { return strings.HasPrefix(v.Name, drafts.TextName) && v.Seen == 0 }

// newVariable returns a variable that takes any value. One value does not tell its attribute: 高血压
// looks like a name.
func (w *rewording) newVariable() drafts.Variable {
	return widened(drafts.Variable{Name: w.newName(drafts.TextName)})
}

// newName reserves a name that begins with a word.
func (w *rewording) newName(word string) string {
	name := word
	for n := 2; slices.ContainsFunc(w.taken, func(other drafts.Variable) bool { return other.Name == name }); n++ {
		name = word + strconv.Itoa(n)
	}
	w.taken = append(w.taken, drafts.Variable{Name: name})
	return name
}
