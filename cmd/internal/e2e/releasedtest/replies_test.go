package releasedtest

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/bridge/provider/sim/aliyunsim"
)

// The release does not know the table with the texts of replies. It must show none of them, and still
// delete each with its note.
func TestGoBackWithTheTextsOfReplies(t *testing.T) {
	t.Parallel()
	const erased, expired, kept = "13824681357", "13724681357", "13955554444"
	textOf := func(phone string) string { return "private words " + phone[:3] }
	old := newestRelease(t)
	held := workingTree()
	held.version = old.version
	n := newNode(t, old.version, strings.Replace(dataPolicy, "system_id: shop,", `system_id: shop, incoming: {dest_codes: ["777"]},`, 1), false)
	n.start(old)
	n.replyFrom(kept, "from before the upgrade")
	if list := output(t, held.command("smppctl", "incoming", "--limit", "5000", "--json", "--http", n.http)); !strings.Contains(list, `"seq"`) {
		t.Errorf("the new smppctl lists these replies of the release, want one:\n%s", list)
	}
	n.stop(syscall.SIGTERM)
	n.editConfig("cluster: {", "cluster: {hold_version: true, ")
	n.start(held)
	for _, phone := range []string{erased, expired, kept} {
		n.replyFrom(phone, textOf(phone))
	}
	n.stop(os.Kill) // The texts are still in the write-ahead log.

	n.start(old)
	if notes := n.smppctl("find", "--refused", "--reason", "reply", "--unmasked", "--json"); strings.Count(notes, "\n") != 4 || strings.Contains(notes, "private") {
		t.Errorf("the release shows these notes, want 4 without a text:\n%s", notes)
	}
	n.wantInJournalFolder(textOf(erased), true)
	n.smppctl("forget", erased, "--now", "--yes")
	n.wantInJournalFolder(textOf(erased), false)
	n.stop(syscall.SIGTERM)

	n.wantInJournalFolder(textOf(expired), true)
	file, err := sqlite3.Open(n.path("data/journal/refused.db"))
	must(t, err)
	must(t, file.Exec("UPDATE refused SET at = at - 8 * 24 * 3600 * 1000 WHERE phone = '"+expired+"'"))
	must(t, file.Close())
	n.start(old)
	n.replyFrom(kept, "from after the rollback")
	n.stop(syscall.SIGTERM)
	n.wantInJournalFolder(textOf(expired), false)

	n.start(held)
	rows := n.smppctl("find", "--replies", "--unmasked", "--format", "csv")
	if strings.Count(rows, kept) != 3 || strings.Count(rows, "private") != 1 || !strings.Contains(rows, textOf(kept)) {
		t.Errorf("export after the second upgrade, want 3 replies of %s and one text:\n%s", kept, rows)
	}
}

// replyFrom lets a phone write to the dest_code 777, and waits until the node has stored its note.
func (n *node) replyFrom(phone, text string) {
	n.t.Helper()
	notes := func() int {
		return strings.Count(n.admin("POST", "/v1/messages/refused", `{"reason":"reply","phone":"`+phone+`"}`), `"phone"`)
	}
	before := notes()
	_, err := n.sim.Receive(aliyunsim.SmsUp{Phone: phone, Content: text, DestCode: "777"})
	must(n.t, err)
	n.await("the reply is noted", func() bool { return notes() > before })
}

func (n *node) wantInJournalFolder(text string, want bool) {
	n.t.Helper()
	paths, err := filepath.Glob(n.path("data/journal/*"))
	must(n.t, err)
	var holders []string
	for _, path := range paths {
		content, _ := os.ReadFile(path) // It may be a directory, or gone by now.
		if bytes.Contains(content, []byte(text)) {
			holders = append(holders, filepath.Base(path))
		}
	}
	if got := len(holders) > 0; got != want {
		n.t.Errorf("under %s, the files with %q = %q; want some: %v", n.build.dir, text, holders, want)
	}
}
