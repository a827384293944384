package console

import (
	"fmt"
	"html/template"
)

// A state says how something stands. Its value is the name of its CSS class and of its shape.
type state string

const (
	stateFine     state = "ok"
	stateLost     state = "bad"
	stateNeedsYou state = "warn"
	stateWaits    state = "dim"
	stateReady    state = "ready"
)

// A verdict is the answer with which a page begins. Its texts are already translated. Set at most
// one of Button, Panel and Ask.
type verdict struct {
	State    state
	Sentence string
	Detail   string      // the second line
	Links    []link      // follow Detail
	Aside    string      // a grey remark after Links, such as a time
	Lines    []string    // further lines
	Button   *link       // leads to the cure
	Panel    *panel      // is the cure; set its Primary
	Ask      string      // replaces the button if the user may not open the cure, and names the person to ask
	Effects  problemList // the problems that probably follow from this one
	Checks   []verdictCheck
	Quiet    bool // the button is not blue, because nothing has to be done
	IsTitle  bool // the page has no other h1
}

// A verdictCheck is one part of what a verdict covers, such as "Nodes: all 3 are running".
type verdictCheck struct {
	State      state
	Name, Word string
	URL        string // may be empty
}

// A fact is a labelled value that the user can copy. It is the data for the HTML template "copy".
type fact struct {
	Label, Value string
	Secret       bool // is shown large, and only this once
}

const circle = "M1.5 8a6.5 6.5 0 1 0 13 0a6.5 6.5 0 1 0-13 0"

// shapes has the SVG paths of the states and of the signs on buttons.
var shapes = map[string]string{
	string(stateFine):     circle + "M5.3 8.2l1.9 1.9 3.5-3.9",
	string(stateLost):     circle + "M5.8 5.8l4.4 4.4M10.2 5.8l-4.4 4.4",
	string(stateNeedsYou): "M8 2l6.5 11.5h-13zM8 6.5v3M8 11.5v.1",
	string(stateWaits):    circle + "M8 4.8V8l2.2 1.4",
	string(stateReady):    circle + "M8 5.2v5.6M5.2 8h5.6",

	"arrow": "M3 8h10M9 4l4 4-4 4",
	"down":  "M4 6l4 4 4-4",
	"right": "M6 4l4 4-4 4",
	"copy":  "M5.5 5.5h8v8h-8zM2.5 10.5v-8h8",
	"save":  "M8 2v8M4.5 7L8 10.5 11.5 7M2.5 13.5h11",
	"again": "M13 8a5 5 0 1 1-1.7-3.8M13 2v3h-3",
}

// shape draws one of shapes. The name is a string or a state.
func shape(name any) (template.HTML, error) {
	path, ok := shapes[fmt.Sprint(name)]
	if !ok {
		return "", fmt.Errorf("unknown shape %q", name)
	}
	return template.HTML(`<svg class="i" viewBox="0 0 16 16" aria-hidden="true"><path d="` + path + `"/></svg>`), nil
}

// badge shows a state with its colour, its shape and a word.
func badge(s state, word string) (template.HTML, error) {
	drawn, err := shape(s)
	return template.HTML(fmt.Sprintf(`<span class="badge %s">%s%s</span>`, s, drawn, template.HTMLEscapeString(word))), err
}
