package operationtest

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// The journal is a node's on-disk history of all messages. The test deletes one member's
// journal, and that member must fetch a copy from the others. An operator can then download the
// restored journal.
func TestMemberCopiesTheJournal(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t)
		leader, s := f.Leader()
		c := leader.Bind("test", smpp.Transceiver)
		c.Receipt(c.MustSubmit("13912340000", "private"))
		s.Sync()
		s.Stop()
		if err := os.RemoveAll(filepath.Join(s.Opts.DataDir, node.JournalName)); err != nil {
			t.Fatal(err)
		}
		s.Start()
		var status journal.Status
		s.Eventually("a complete journal", func() bool {
			_, body := s.Ask(http.MethodGet, "/v1/journal", "")
			return json.Unmarshal([]byte(body), &status) == nil && len(status.Missing) == 0 &&
				len(status.Members) == 2 && status.Members[0].Same == 1 && status.Members[1].Same == 1
		})
		for day, wanted := range map[string]int{status.Days[0].Day.String(): 200, "2001-01-01": 404, "..%2Fstate": 400} {
			code, body := s.Ask(http.MethodGet, "/v1/journal/days/"+day, "")
			Want(t, "status for "+day, code, wanted)
			Want(t, "the message is in the download for "+day, strings.Contains(body, "13912340000"), wanted == 200)
		}

		// The check before a backup finds a deleted row, and the member copies it again.
		day := status.Days[0].Day
		Want(t, "error", s.Journal.Read(t.Context(), day, func(conn *sqlite3.Conn) error { return conn.Exec("DELETE FROM messages") }), nil)
		s.Ask(http.MethodGet, "/v1/journal?check=true", "")
		s.Eventually("the deleted row", func() bool {
			page, err := s.Journal.Find(t.Context(), journal.Query{})
			return err == nil && len(page.Messages) == 1 && len(page.Missing) == 0
		})
	})
}
