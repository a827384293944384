package manualtest

import (
	"regexp"
	"strings"
	"testing"
)

var (
	// passageStart separates paragraphs, list items and table rows.
	passageStart = regexp.MustCompile(`\n\n|\n *(- |\d+\. |\| )`)
	// editThenRestart matches an instruction to change something, followed by one to restart the node.
	editThenRestart = regexp.MustCompile(`(?i)\b(add|change|copy|correct|create|delete|edit|keep|overwrite|remove|renew|replace|save|set)\b.*` +
		`(\b(and|then)|,) \[?restart(\]| (it|the node|the \w+ node|each node)\b)|do a rolling restart`)
	restartCommand = regexp.MustCompile(`(?s)systemctl (restart smppbridged|stop smppbridged.*systemctl start smppbridged)`)
)

// A node with invalid files works only until its next start, so each restart after an edit needs the check.
func TestRestartsAreChecked(t *testing.T) {
	const safeWay = "#restarts)"
	pages := readFiles(t, ".md")
	for name, page := range pages {
		file, isManual := strings.CutPrefix(name, "cmd/manual/en/")
		if !isManual {
			continue
		}
		for _, block := range matches(codeBlock, page) {
			isChecked := strings.Contains(block, "config check") || strings.Contains(block, "smppctl doctor") // It checks the files too.
			if restartCommand.MatchString(block) && !isChecked {
				t.Errorf("%s restarts the node without config check:\n%s", name, block)
			}
		}
		for _, passage := range passageStart.Split(withoutBlocks(generated.ReplaceAllString(page, "")), -1) {
			passage = strings.Join(strings.Fields(passage), " ")
			restarts := editThenRestart.MatchString(passage) || strings.Contains(passage, "systemctl restart smppbridged")
			if restarts && !strings.Contains(passage, safeWay) {
				t.Errorf("%s restarts the node without a link to node.md#restarts: %s", name, passage)
			}
		}
		translation, isTranslated := pages["cmd/manual/zh/"+file]
		if got, want := strings.Count(translation, safeWay), strings.Count(page, safeWay); isTranslated && got < want {
			t.Errorf("the translation of %s has %d links to node.md#restarts, want %d", name, got, want)
		}
	}
}
