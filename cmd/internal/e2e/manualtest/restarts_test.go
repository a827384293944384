package manualtest

import (
	"errors"
	"os"
	"os/exec"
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

// A renamed link of systemd would lead to the moved data, so deleting the old directory would erase them.
func TestTheMoveLeavesNoOldLinkToTheData(t *testing.T) {
	if _, err := exec.LookPath("mountpoint"); err != nil {
		t.Skip(err)
	}
	root := t.TempDir()
	public, private := root+"/smppbridge", root+"/private/smppbridge"
	if err := errors.Join(os.MkdirAll(private, 0o700), os.Symlink("private/smppbridge", public)); err != nil {
		t.Fatal(err)
	}
	line := regexp.MustCompile(`(?m)^for d in .*`).FindString(readFiles(t, ".md")["cmd/manual/en/node.md"])
	rename := exec.Command("sh", "-c", strings.ReplaceAll(line, "/var/lib/", ""))
	rename.Dir = root
	if out, err := rename.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", line, err, out)
	}
	if _, err := os.Stat(private + ".old"); err != nil {
		t.Errorf("the earlier data directory was not renamed: %v", err)
	}
	if target, err := os.Readlink(public + ".old"); err == nil {
		t.Errorf("smppbridge.old is a link to %s, which will hold the moved data", target)
	}
}
