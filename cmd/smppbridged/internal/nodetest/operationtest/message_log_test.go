package operationtest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

func TestMessageLogWithoutAJournal(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		dir := t.TempDir()
		t.Setenv("LOGS_DIRECTORY", dir)
		s := StartSystem(t, func(o *node.Options) { o.Journal.Enabled = false })
		send := func(phone string) string {
			c := s.Bind("test", smpp.Transceiver)
			id := c.MustSubmit(phone, "private")
			c.Receipt(id)
			s.HangUp()
			s.Stop()
			return id
		}
		first := send("13900000001")
		s.Start()
		second := send("13900000002")
		b, err := os.ReadFile(filepath.Join(dir, "messages.log"))
		if err != nil {
			t.Fatal(err)
		}
		for text, count := range map[string]int{
			"\n": 2, `"` + first + `"`: 1, `"` + second + `"`: 1, `"status":4`: 2, "139****0001": 1, "13900000001": 0, "private": 0,
		} {
			if got := strings.Count(string(b), text); got != count {
				t.Errorf("%q occurs %d times, want %d; log:\n%s", text, got, count, b)
			}
		}
	})
}
