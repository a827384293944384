package setup

import (
	"strings"

	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
)

// An editor changes keys of a configuration, and keeps its comments. It stops at the first error.
type editor struct {
	text string
	err  error
}

// set gives a text to a key such as "cluster.listen".
func (e *editor) set(key, value string) { e.setYAML(strings.Split(key, "."), policytext.Quote(value)) }

func (e *editor) setYAML(path policytext.Path, value string) {
	if e.err != nil {
		return
	}
	// A new section gets one line for each key. policytext would put it all on one line.
	if len(path) > 1 && policytext.Field(policytext.Root(e.text), path[0]) == nil {
		longer := strings.TrimRight(e.text, "\r\n") + "\n" + path[0] + ":\n  " + path[1] + ": ~\n"
		if policytext.Field(policytext.Root(longer), path[:2]...) != nil {
			e.text = longer
		}
	}
	e.text, e.err = policytext.Set(e.text, path, value)
}

func (e *editor) remove(key string) {
	if e.err == nil {
		e.text, e.err = policytext.Remove(e.text, strings.Split(key, "."))
	}
}

// parse returns the edited configuration. The name is for errors.
func (e *editor) parse(name string) (*configs.Node, error) {
	if e.err != nil {
		return nil, e.err
	}
	return configs.ParseNode(name, []byte(e.text))
}
