package operationtest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

func TestStepsDiskFails(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := s.Bind("test", smpp.Transceiver)
		c.Receipt(c.MustSubmit(Phone, "private"))
		dir := filepath.Join(s.Opts.DataDir, node.JournalName)
		Want(t, "rename error", os.Rename(dir, dir+".away"), nil)
		// Sync closes the journal's current file. The next write must create a file in the missing
		// directory, and will fail.
		_ = s.Journal.Sync(t.Context())
		// Trigger that write by disconnecting the client.
		s.HangUp()
		<-s.Done
		if s.Err == nil || !strings.Contains(s.Err.Error(), "write steps") {
			t.Errorf("the node's exit error = %v, want a journal write error", s.Err)
		}
		s.Err = nil
		s.Stop()
		Want(t, "rename error", os.Rename(dir+".away", dir), nil)
		s.Start()
		Want(t, "states", s.JournalColumn("state"), "delivered")
		Want(t, "gaps in the journal", len(s.Journal.Missing(time.Time{}, time.Time{})), 0)
	})
}

func TestJournalSettings(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.Journal.Enabled = false })
		send := func() {
			c := s.Bind("test", smpp.Transceiver)
			id := c.MustSubmit(Phone, "private")
			c.Receipt(id)
			for i, ucs2 := range []string{"\x4e\x00", "\x4e\x8c"} {
				id = c.MustSubmit(Phone, "", func(m *smpp.SubmitSM) {
					m.DataCoding, m.ESMClass = smpp.DataCodingUCS2, smpp.ESMClassUDHI
					m.ShortMessage = string(smpp.Concat{Ref: 7, Total: 2, Seq: byte(i + 1)}.AppendUDH(nil)) + ucs2
				})
			}
			c.Receipt(id)
		}
		send()
		_, err := os.Lstat(filepath.Join(s.Opts.DataDir, node.JournalName))
		Want(t, "the journal folder exists although the journal is disabled", err == nil, false)
		s.Opts.Journal.Enabled = true
		for _, s.Opts.Journal.Texts = range []bool{false, true} {
			s.Restart()
			send()
		}
		Want(t, "texts", s.JournalColumn("text"), ",,private,一二")
		Want(t, "numbers of parts", s.JournalColumn("json_array_length('[' || parts || ']')"), "0,2,0,2")
		Want(t, "gaps in the journal", len(s.Journal.Missing(time.Time{}, time.Time{})), 1)
	})
}

func TestJournalShowsASCIIAsWritten(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) { o.Journal.Texts = true })
		c := s.Bind("test", smpp.Transceiver)
		var id string
		for i, octets := range []string{"his_db [DO", "WN]"} {
			id = c.MustSubmit(Phone, "", func(m *smpp.SubmitSM) {
				m.DataCoding, m.ESMClass = smpp.DataCodingDefault, smpp.ESMClassUDHI
				m.ShortMessage = string(smpp.Concat{Ref: 7, Total: 2, Seq: byte(i + 1)}.AppendUDH(nil)) + octets
			})
		}
		c.Receipt(id)
		Want(t, "text", s.JournalColumn("text"), "his_db [DOWN]")
	})
}
