package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
)

func TestMessageLogWithoutAJournal(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		dir := t.TempDir()
		t.Setenv("LOGS_DIRECTORY", dir)
		s := startSystem(t, func(o *node.Options) { o.Journal.Enabled = false })
		send := func(phone string) string {
			c := s.bind("test", smpp.Transceiver)
			id := c.mustSubmit(phone, "private")
			c.receipt(id)
			s.hangUp()
			s.stop()
			return id
		}
		first := send("13900000001")
		s.start()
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
