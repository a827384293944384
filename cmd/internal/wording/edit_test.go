package wording

import (
	"regexp"
	"strings"
	"testing"
)

func TestAdviceInTheConsoleNamesNoCommand(t *testing.T) {
	t.Parallel()
	// The console has no page for these commands.
	onlyInShell := regexp.MustCompile(`smppctl (accesskey|backup|cluster transfer|doctor|incoming|notify set|undrain|user)\b`)
	advice := regexp.MustCompile(`^(staff|kept\.staff|problem|next|texts|edit\.rule)\.|^successor\.paused`)
	for code, l := range ForConsole() {
		for key, text := range l.words {
			if advice.MatchString(key) && strings.Contains(onlyInShell.ReplaceAllString(text, ""), "smppctl") {
				t.Errorf("%s (%s) = %q; add the key %[1]s.console, which names a page", key, code, text)
			}
		}
	}
}
