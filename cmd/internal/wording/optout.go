package wording

import (
	"slices"
	"strings"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

// OptOutScope returns sentences that name the classes that an opt-out stops, and those that are still sent.
func (l *Language) OptOutScope(e *adminapi.OptOutEffect) []string {
	if e.Disabled {
		return []string{l.Text("optout.disabled")}
	}
	sentences := []string{l.Text("optout.stopped", l.classList(e.Stopped))}
	if e.NoTemplate {
		sentences = append(sentences, l.Text("optout.no_template"))
	}
	if len(e.StillSent) > 0 {
		sentences = append(sentences, l.Text("optout.still_sent", l.classList(e.StillSent)))
	}
	return sentences
}

// OptOutEffect is like OptOutScope, and adds the setting that stops the other classes too.
func (l *Language) OptOutEffect(e *adminapi.OptOutEffect) []string {
	sentences := l.OptOutScope(e)
	if e.Disabled {
		return append(sentences, l.Text("optout.enable"))
	}
	stoppable := len(e.StillSent)
	if e.Shared && slices.Contains(e.StillSent, configs.ClassOTP) {
		sentences = append(sentences, l.Text("optout.shared"))
		stoppable--
	}
	if stoppable > 0 {
		sentences = append(sentences, l.Text("optout.stop_more"))
	}
	return sentences
}

func (l *Language) classList(classes []string) string {
	if len(classes) == 0 {
		return l.Text("optout.no_class")
	}
	names := make([]string, len(classes))
	for i, class := range classes {
		names[i] = l.Label("class.", class)
	}
	return strings.Join(names, l.Text("manual.comma"))
}
