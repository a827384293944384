package journal

import (
	"bytes"
	"errors"
	"math"
	"os"
	"path/filepath"
	"testing"

	"smppbridge/bridge/journal/internal/sqlitecopy"
	"smppbridge/store"
)

// An eraseRig has one day with 500 messages. Their rows were changed after their first import,
// which leaves old copies in the file's unused space.
type eraseRig struct {
	*importRig
	phone, text string // of message 7
}

func newEraseRig(t *testing.T) eraseRig {
	t.Parallel()
	r := newImportRig(t, func(c *Config) { c.Text = func(s *store.Step) string { return s.Text } })
	var first, later []store.Step
	for n := 1; n <= 500; n++ {
		steps := deliveredSteps(n, importNoon)
		steps[0].Text = "Dear customer " + store.Number(n).String() + "."
		first, later = append(first, steps[0]), append(later, steps[1:]...)
	}
	r.feed(first...)
	r.feed(later...)
	return eraseRig{r, first[6].Phone, first[6].Text}
}

func (r eraseRig) erase() error {
	return r.Erase(r.t.Context(), dayAt(importNoon), map[string]int64{r.phone: importNoon})
}

// traces returns the files that have the phone number or the text.
func (r eraseRig) traces() (names []string) {
	entries, err := os.ReadDir(r.cfg.Dir)
	r.must(err)
	for _, e := range entries {
		raw, err := os.ReadFile(filepath.Join(r.cfg.Dir, e.Name()))
		r.must(err)
		if bytes.Contains(raw, []byte(r.phone)) || bytes.Contains(raw, []byte(r.text)) {
			names = append(names, e.Name())
		}
	}
	return names
}

func (r eraseRig) expectErased() {
	r.t.Helper()
	r.must(r.erase())
	r.expect(importNoon, "SELECT count(*), sum(steps = ''), sum(text = '') FROM messages", "500 1 1")
	if names := r.traces(); len(names) > 0 {
		r.t.Errorf("%v still have the phone number or the text", names)
	}
	if info, err := os.Stat(r.Path(dayAt(importNoon))); err != nil || info.Mode() != 0o600 {
		r.t.Errorf("Stat of the rewritten day = %v, %v; want mode 0600", info, err)
	}
}

func TestErasedPersonIsInNoFile(t *testing.T) {
	r := newEraseRig(t)
	r.must(r.Erase(t.Context(), dayAt(importNoon), map[string]int64{r.phone: importNoon - 1}))
	r.expect(importNoon, "SELECT phone, text FROM messages WHERE number = 7", r.phone+" "+r.text)
	r.must(os.WriteFile(filepath.Join(r.cfg.Dir, rewriteFile), []byte("left by a crash "+r.phone), 0o600))
	r.expectErased()

	r.cfg.Reserve = math.MaxInt64 / 2
	r.must(r.erase()) // A finished day is not rewritten again, so it needs no room.
	r.cfg.Reserve = 0

	r.feed(deliveredSteps(7, importNoon)[3]) // A late step brings the number back.
	r.expectErased()
}

func TestEraseWaitsForAReader(t *testing.T) {
	r := newEraseRig(t)
	reader, err := openDayFile(r.Path(dayAt(importNoon)), "BEGIN; SELECT count(*) FROM messages")
	r.must(err)
	if err := r.erase(); !errors.Is(err, sqlitecopy.ErrInUse) {
		t.Errorf("Erase beside a reader = %v, want %v", err, sqlitecopy.ErrInUse)
	}
	r.must(closeConn(reader))
	r.restart()
	if got := r.query(importNoon, needsRewrite); got != "1" {
		t.Error("after a restart, the file does not know that it needs a rewrite")
	}
	r.expectErased()
}

// An earlier release kept no record of a failed rewrite.
func TestEraseFinishesAnOldErasure(t *testing.T) {
	r := newEraseRig(t)
	conn, err := openDayFile(r.Path(dayAt(importNoon)),
		"PRAGMA secure_delete = OFF; UPDATE messages SET phone = 'erased', text = '', steps = '' WHERE number = 7")
	r.must(err)
	r.must(closeConn(conn))
	if len(r.traces()) == 0 {
		t.Fatal("the file's unused space has no trace, so the test shows nothing")
	}
	r.expectErased()
}
