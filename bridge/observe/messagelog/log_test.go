package messagelog

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/store"
)

func ended(count int, e store.Ending, id string) []store.FinalMessage {
	return slices.Repeat([]store.FinalMessage{{Step: store.Step{Ending: e}, MessageID: id}}, count)
}

func wantCount(t *testing.T, name string, c prometheus.Counter, want int) {
	t.Helper()
	if got := int(testutil.ToFloat64(c)); got != want {
		t.Errorf("counter %s = %d, want %d", name, got, want)
	}
}

func TestSamplingKeepsFailures(t *testing.T) {
	for _, tt := range []struct {
		sample       float64
		rate, lo, hi int
	}{{1, 0, 2000, 2000}, {0, 0, 0, 0}, {0.1, 0, 190, 210}, {1, 30, 60, 60}} {
		l, selected := newLog(t), 0
		l.opts.Sample, l.opts.MaxRate = tt.sample, tt.rate
		// n serves both as the message number and as the time in milliseconds.
		for n := range store.Number(2000) {
			if l.Wants(n, store.EndDelivered, int64(n)) {
				selected++
			}
			if !l.Wants(n, store.EndUnknown, int64(n)) {
				t.Fatalf("%+v: the failed message %d was skipped", tt, n)
			}
		}
		skipped := int(testutil.ToFloat64(l.sampledOut) + testutil.ToFloat64(l.overRate))
		if selected < tt.lo || selected > tt.hi || selected+skipped != 2000 {
			t.Errorf("case %+v: %d messages were selected and %d skipped; want between lo and hi selected, and 2000 in total", tt, selected, skipped)
		}
	}
}

func TestStalledWriterBlocksNoMessage(t *testing.T) {
	l := newLog(t)
	stalled, resume, done := make(chan bool), make(chan bool), make(chan bool)
	l.opts.TraceID = func(*store.FinalMessage) string { close(stalled); <-resume; return "" }
	l.Receive(ended(1, store.EndDelivered, "a"))
	go func() { l.flush(); close(done) }()
	<-stalled
	l.Receive(ended(maxQueuedDelivered+5, store.EndDelivered, "b"))
	wantCount(t, "queue_full", l.queueFull, 5)
	l.Receive(ended(maxQueued-maxQueuedDelivered+2, store.EndRejected, "c"))
	wantCount(t, "queue_full", l.queueFull, 7)
	close(resume)
	<-done
	l.opts.TraceID = nil
	l.flush()
	wantCount(t, "lines", l.written, maxQueued+1)
}

func TestWriteErrorsAreCountedAndLoggedOnce(t *testing.T) {
	l := newLog(t)
	var warnings bytes.Buffer
	l.opts.Log = slog.New(slog.NewTextHandler(&warnings, nil))
	if err := os.Mkdir(l.file.path, 0o700); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		l.Receive(ended(2, store.EndRejected, "lost"))
		l.flush()
	}
	wantCount(t, "write_error", l.writeError, 6)
	if n := strings.Count(warnings.String(), "\n"); n != 1 {
		t.Errorf("warnings = %d, want 1", n)
	}
	if err := os.Remove(l.file.path); err != nil {
		t.Fatal(err)
	}
	l.Receive(ended(1, store.EndRejected, "kept"))
	wantField(t, l, "message_id", "kept")
}

func TestRotationBoundsTheFiles(t *testing.T) {
	f := rotatingFile{path: filepath.Join(t.TempDir(), "log", "m"), maxSize: 4, maxFiles: 5}
	for _, line := range []string{"a\n", "b\n", "c\n", "d\n", "e\n", "f\n", "g\n", "h\n", "i", "j\n", "k\n"} {
		if line == "k\n" {
			f.maxFiles = 3
		}
		if err := f.append([]byte(line)); err != nil {
			t.Fatal(err)
		}
	}
	names, _ := filepath.Glob(f.path + "*")
	var got []string
	for _, name := range names {
		b, _ := os.ReadFile(name)
		got = append(got, string(b))
	}
	if want := []string{"k\n", "i\nj\n", "g\nh\n"}; !slices.Equal(got, want) {
		t.Errorf("contents of the files = %q, want %q", got, want)
	}
}

func TestStringsAreEscaped(t *testing.T) {
	const text = "\"\\\n\x1b\x7f\u009b\u202e商😀"
	l := newLog(t)
	l.Receive(ended(1, store.EndRejected, text+"\xff"))
	wantField(t, l, "message_id", text+"\ufffd")
	if b, _ := os.ReadFile(l.file.path); bytes.ContainsAny(b, "\x1b\x7f\u009b\u202e") {
		t.Errorf("line = %q, want no control characters", b)
	}
}
