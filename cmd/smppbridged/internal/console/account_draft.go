package console

import (
	"net/http"
	"strconv"
	"strings"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/onboard/infer"
	"smppbridge/cmd/smppbridged/internal/onboard/coverage"
)

// An editorForm turns a draft's fixed text into variables, and back.
type editorForm struct {
	*coverage.Editing
	URL       string
	Collected bool
	Variables []string  // those that can become fixed text
	Skipped   string    // Editing.Fault, in words
	Refusal   formFault // set if the admin's last edit was not made
}

// addEditors gives each draft its forms.
func (v *textsView) addEditors(r *request) {
	action := v.URL + "/draft"
	if v.ShowsSample {
		action += fromSample
	}
	for i := range v.Rows {
		row := &v.Rows[i]
		if row.Editing == nil {
			continue
		}
		row.Editor = &editorForm{Editing: row.Editing, URL: action, Collected: v.ShowsSample, Variables: row.Editing.Fixable(row.Draft)}
		if row.Editing.Fault != nil {
			row.Editor.Skipped = r.words.Explain(row.Editing.Fault)
		}
		refused := v.Fault.Text != "" && r.PostForm.Get("draft") == row.Editing.Key
		if refused {
			row.Editor.Refusal = v.Fault
		}
		row.IsOpen = refused || r.URL.Query().Get("draft") == row.Editing.Key
	}
}

// editDraft makes or undoes an edit, and returns to the draft.
func editDraft(r *request) error {
	id := r.PathValue("id")
	change := adminapi.DraftChange{Draft: r.PostFormValue("draft"), Undo: r.PostFormValue("undo") != "", Collected: sourceQuery(r) != ""}
	var err error
	if change.Undo {
		change.Places, err = placeToUndo(r)
	} else {
		change.Places, err = planEdit(r, change.Draft)
	}
	if err == nil {
		_, err = adminapi.EditDraft.Call(r.Context(), r, change, nil, id)
	}
	if err != nil {
		return showTexts(r, r.faultOf(err))
	}
	back := textsURL(id) + "?"
	if change.Collected {
		back = refusedTextsURL(id) + "&"
	}
	return r.redirect(back + "draft=" + change.Draft + "#draft-" + change.Draft) // The API has checked the key.
}

func placeToUndo(r *request) ([]adminapi.DraftPlace, error) {
	var numbers [3]int
	for i, field := range [...]string{"part", "from", "to"} {
		var err error
		if numbers[i], err = strconv.Atoi(r.PostFormValue(field)); err != nil {
			return nil, r.refuse(http.StatusBadRequest, "texts.bad_form")
		}
	}
	return []adminapi.DraftPlace{{Part: numbers[0], From: numbers[1], To: numbers[2]}}, nil
}

// planEdit finds the places of the form's words or variable, and tries the edit on the draft's texts.
func planEdit(r *request, key string) (places []adminapi.DraftPlace, _ error) {
	editing, err := findEditing(r, key)
	if err != nil {
		return nil, err
	}
	var edits []infer.Edit
	if variable := r.PostFormValue("variable"); variable != "" {
		edits, err = editing.Fix(variable)
	} else {
		edits, err = editing.Free(strings.TrimSpace(r.PostFormValue("words")))
	}
	if err != nil {
		return nil, r.refuse(http.StatusBadRequest, "editor.refused", r.words.Explain(err))
	}
	for _, edit := range edits {
		places = append(places, adminapi.DraftPlace(edit))
	}
	return places, nil
}

// findEditing drafts the texts again, because no draft is stored.
func findEditing(r *request, key string) (*coverage.Editing, error) {
	v, err := readTexts(r, "")
	if err != nil {
		return nil, err
	}
	for _, g := range v.Groups {
		if g.Editing != nil && g.Editing.Key == key {
			return g.Editing, nil
		}
	}
	return nil, r.refuse(http.StatusConflict, "editor.gone")
}
