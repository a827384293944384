package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
)

// journalColumn evaluates an SQL expression for each message in the journal (the message
// history). It joins the results with commas.
func (s *system) journalColumn(expression string) string {
	s.t.Helper()
	s.sync()
	err := s.Journal.Sync(s.t.Context())
	var values []string
	for _, d := range s.Journal.Days() {
		err = errors.Join(err, s.Journal.Read(s.t.Context(), d, func(conn *sqlite3.Conn) error {
			rows, _, err := conn.Prepare("SELECT " + expression + " FROM messages WHERE whole = 0 ORDER BY number")
			if err != nil {
				return err
			}
			for rows.Step() {
				values = append(values, rows.ColumnText(0))
			}
			return rows.Close()
		}))
	}
	if err != nil {
		s.t.Fatal(err)
	}
	return strings.Join(values, ",")
}

func TestStepsDiskFails(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t)
		c := s.bind("test", smpp.Transceiver)
		c.receipt(c.mustSubmit(phone, "private"))
		dir := filepath.Join(s.opts.DataDir, node.JournalName)
		want(t, "rename error", os.Rename(dir, dir+".away"), nil)
		// Sync closes the journal's current file. The next write must create a file in the missing
		// directory, and will fail.
		_ = s.Journal.Sync(t.Context())
		// Trigger that write by disconnecting the client.
		s.hangUp()
		<-s.done
		if s.err == nil || !strings.Contains(s.err.Error(), "write steps") {
			t.Errorf("the node's exit error = %v, want a journal write error", s.err)
		}
		s.err = nil
		s.stop()
		want(t, "rename error", os.Rename(dir+".away", dir), nil)
		s.start()
		want(t, "states", s.journalColumn("state"), "delivered")
		want(t, "gaps in the journal", len(s.Journal.Missing(time.Time{}, time.Time{})), 0)
	})
}

// The test sends two messages. It then resets the state file and the journal to the time
// between the two. The second message now exists only in the Raft log. `smppbridged recover`
// must add it to the journal.
func TestRecoverKeepsTheJournal(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t)
		c := s.bind("test", smpp.Transceiver)
		c.receipt(c.mustSubmit("13900000001", "private"))
		s.hangUp()
		s.stop()
		old := t.TempDir()
		want(t, "copy error", os.CopyFS(old, os.DirFS(s.opts.DataDir)), nil)
		s.start()
		c = s.bind("test", smpp.Transceiver)
		c.receipt(c.mustSubmit("13900000002", "private"))
		s.hangUp()
		s.stop()
		for _, name := range []string{node.StateName, node.JournalName} {
			path := filepath.Join(s.opts.DataDir, name)
			want(t, "error while restoring the old files", errors.Join(os.RemoveAll(path), os.Rename(filepath.Join(old, name), path)), nil)
		}
		s.mustRecover("--restored")
		s.start()
		want(t, "messages", s.journalColumn("phone || ' ' || state"), "13900000001 delivered,13900000002 delivered")
		want(t, "gaps in the journal", len(s.Journal.Missing(time.Time{}, time.Time{})), 1)
	})
}

func TestJournalSettings(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t, func(o *node.Options) { o.Journal.Enabled = false })
		send := func() {
			c := s.bind("test", smpp.Transceiver)
			id := c.mustSubmit(phone, "private")
			c.receipt(id)
			for i, ucs2 := range []string{"\x4e\x00", "\x4e\x8c"} {
				id = c.mustSubmit(phone, "", func(m *smpp.SubmitSM) {
					m.DataCoding, m.ESMClass = smpp.DataCodingUCS2, smpp.ESMClassUDHI
					m.ShortMessage = string(smpp.Concat{Ref: 7, Total: 2, Seq: byte(i + 1)}.AppendUDH(nil)) + ucs2
				})
			}
			c.receipt(id)
		}
		send()
		want(t, "the journal folder exists although the journal is disabled", exists(filepath.Join(s.opts.DataDir, node.JournalName)), false)
		s.opts.Journal.Enabled = true
		for _, s.opts.Journal.Texts = range []bool{false, true} {
			s.restart()
			send()
		}
		want(t, "texts", s.journalColumn("text"), ",,private,一二")
		want(t, "numbers of parts", s.journalColumn("json_array_length('[' || parts || ']')"), "0,2,0,2")
		want(t, "gaps in the journal", len(s.Journal.Missing(time.Time{}, time.Time{})), 1)
	})
}
