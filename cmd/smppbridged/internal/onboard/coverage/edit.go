package coverage

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/internal/onboard/infer"
	"smppbridge/configs/i18n"
)

// storedEdits are the edits of all drafts, with the salt of the drafts' keys.
type storedEdits struct {
	list []adminapi.DraftEdit
	salt string
}

// An Editing has an admin's edits of a draft, and plans further ones.
type Editing struct {
	Key   string // identifies the unedited draft among those of the same texts
	Made  []MadeEdit
	Fault error // why the draft is shown without its edits, or nil
	// Of the Texts of the unedited draft, the edited one takes Kept. It also takes Gained texts that
	// had no draft.
	Texts, Kept, Gained int

	known    *known
	unedited *drafts.Draft
	members  []*member
}

// A MadeEdit is an edit with the words that it has made a variable, or fixed text.
type MadeEdit struct {
	infer.Edit
	Words string
}

// edit applies the edits to the drafts, and corrects draftOf for the texts that a draft loses or gains.
func (f *finder) edit(list []*drafts.Draft, members []*member, draftOf map[string]*drafts.Draft) {
	byDraft := map[*drafts.Draft][]*member{}
	for _, m := range members {
		byDraft[draftOf[m.text]] = append(byDraft[draftOf[m.text]], m)
	}
	f.editings = map[*drafts.Draft]*Editing{}
	for _, d := range list {
		sum := sha256.Sum256([]byte(f.edits.salt + d.ForClients().Text))
		e := &Editing{Key: hex.EncodeToString(sum[:adminapi.DraftKeyBytes]), known: f.known, unedited: new(*d), members: byDraft[d]}
		f.editings[d] = e
		for _, stored := range f.edits.list {
			if stored.Draft == e.Key {
				e.Made = append(e.Made, MadeEdit{Edit: infer.Edit(stored.DraftPlace)})
			}
		}
		if e.Made != nil {
			e.apply(d, byDraft[nil], draftOf)
		}
	}
}

// apply replaces d with its edited form.
func (e *Editing) apply(d *drafts.Draft, undrafted []*member, draftOf map[string]*drafts.Draft) {
	editor := e.editor()
	for i, made := range e.Made {
		e.Made[i].Words = editor.Words(made.Edit)
	}
	edited, err := e.try(editor, nil)
	if e.Fault = err; err != nil {
		return
	}
	*d = *edited
	alone := e.known.compileDraft(d)
	for _, m := range e.members {
		e.Texts += m.count
		if _, err := alone.match(m.text); err == nil {
			e.Kept += m.count
		} else {
			delete(draftOf, m.text)
			d.Samples = nil // Some of them may no longer match.
		}
	}
	for _, m := range undrafted {
		match, err := alone.match(m.text)
		isFree := draftOf[m.text] == nil || draftOf[m.text] == d
		if err == nil && isFree && m.direct == nil && !hidesOtherClass(&Template{Class: d.Class}, match) {
			draftOf[m.text] = d
			e.Gained += m.count
		}
	}
}

func (k *known) compileDraft(d *drafts.Draft) matcher {
	t, _ := d.ForClients().Template("draft") // The drafter's kinds are valid.
	return k.compile(t)
}

func (e *Editing) editor() *infer.Editor {
	alone, values := e.known.compileDraft(e.unedited), map[string][]string{}
	for _, m := range e.members {
		match, _ := alone.match(m.text) // After an error, there are no values.
		for name, value := range valuesOf(match.Params) {
			values[name] = append(values[name], value)
		}
	}
	return infer.NewEditor(e.unedited, values)
}

func (e *Editing) edits() (edits []infer.Edit) {
	for _, made := range e.Made {
		edits = append(edits, made.Edit)
	}
	return edits
}

// try returns the draft with its edits and further ones. A draft without texts would leave the
// report, and nobody could undo its edits.
func (e *Editing) try(editor *infer.Editor, further []infer.Edit) (*drafts.Draft, error) {
	d, err := editor.Apply(append(e.edits(), further...))
	if err != nil {
		return nil, err
	}
	alone := e.known.compileDraft(d)
	for _, m := range e.members {
		if _, err := alone.match(m.text); err == nil {
			return d, nil
		}
	}
	return nil, i18n.Errorf("it would take none of its texts: a variable holds at most 35 characters, and no web address")
}

// Free returns the edits that make a variable of the words, wherever they are fixed text. Its error
// and that of Fix can be translated.
func (e *Editing) Free(words string) ([]infer.Edit, error) {
	editor := e.editor()
	edits := editor.Find(words, e.edits())
	if edits == nil {
		return nil, i18n.Errorf("its fixed text does not have these words: copy them from the draft, without a variable")
	}
	_, err := e.try(editor, edits)
	return edits, err
}

// Fix returns the edit that replaces a variable of the unedited draft with its most frequent value.
func (e *Editing) Fix(variable string) ([]infer.Edit, error) {
	at := slices.Index(variablesOf(e.unedited.ForClients().Text), variable)
	if at < 0 {
		return nil, i18n.Errorf("it has no such variable")
	}
	edits := []infer.Edit{{Part: 2*at + 1}}
	_, err := e.try(e.editor(), edits)
	return edits, err
}

// Fixable returns the variables of the edited draft that Fix can replace.
func (e *Editing) Fixable(edited *drafts.Draft) []string {
	return slices.DeleteFunc(variablesOf(e.unedited.ForClients().Text), func(name string) bool {
		return !edited.ForClients().Uses(name) || edited.Class == drafts.OTP && name == "code"
	})
}

// IsEdited reports whether an admin has edited the group's draft.
func (g *Group) IsEdited() bool { return g.Editing != nil && g.Editing.Made != nil }
