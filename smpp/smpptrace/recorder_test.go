package smpptrace

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/smpp"
)

// While a trace runs, Start refuses a second trace and returns the status of the first. The
// first trace continues.
func TestOneAtATime(t *testing.T) {
	s := startSystem(t)
	if _, ok := s.Status(); ok {
		t.Error("Status before the first trace: ok = true, want false")
	}
	if _, err := s.Open(""); !errors.Is(err, ErrNoFile) {
		t.Errorf("Open before the first trace: error = %v, want ErrNoFile", err)
	}
	s.Stop() // Stop does nothing while no trace is running.
	first := s.start(Filter{SystemID: "bank"}, Options{})
	st, err := s.Start(Filter{SystemID: "shop"}, Options{})
	if !errors.Is(err, ErrBusy) || st.SystemID != "bank" || !st.Running {
		t.Errorf("second Start = %+v, %v; want the status of the first trace and ErrBusy", st, err)
	}
	if _, err := s.Open(""); !errors.Is(err, ErrBusy) {
		t.Errorf("Open during the trace: error = %v, want ErrBusy", err)
	}
	if s.StopFile("trace-shop-20260102T030405.000.pcap") {
		t.Error("StopFile returned true for the file of another trace, want false")
	}
	if st, _ := s.Status(); !st.Running {
		t.Error("the first trace has ended, want it still running")
	}
	if !s.StopFile(first.File) || s.StopFile(first.File) {
		t.Error("StopFile must return true for the running trace, and false when it is called again")
	}
	second := s.start(Filter{SystemID: "bank"}, Options{})
	if second.File == first.File {
		t.Error("both traces have the same file name")
	}
	f, err := s.Open(first.File)
	if err != nil {
		t.Fatal(err)
	}
	f.Close()
}

// Start refuses an invalid filter or invalid options, and creates no file.
func TestInvalid(t *testing.T) {
	s := startSystem(t)
	for name, tt := range map[string]struct {
		f Filter
		o Options
	}{
		"nothing":                        {},
		"long system_id":                 {f: Filter{SystemID: "0123456789abcdef"}},
		"invalid number":                 {f: Filter{Number: "bank"}},
		"two digits":                     {f: Filter{Number: "+00012"}},
		"account with an invalid number": {f: Filter{SystemID: "bank", Number: "x"}},
		"duration too long":              {f: Filter{SystemID: "bank"}, o: Options{Time: MaxTime + 1}},
		"negative":                       {f: Filter{SystemID: "bank"}, o: Options{Time: -1}},
		"size too large":                 {f: Filter{SystemID: "bank"}, o: Options{Size: DefaultSize + 1}},
		"size too small":                 {f: Filter{SystemID: "bank"}, o: Options{Size: 100}},
	} {
		if _, err := s.Start(tt.f, tt.o); !errors.Is(err, ErrInvalid) {
			t.Errorf("%s: Start error = %v, want ErrInvalid", name, err)
		}
	}
	if files := s.files(); len(files) > 0 {
		t.Errorf("files = %v, want none", files)
	}
}

func (s *system) files() (names []string) {
	s.t.Helper()
	entries, err := os.ReadDir(s.dir)
	if err != nil {
		s.t.Fatal(err)
	}
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names
}

// A trace file has mode 0600. Its name contains the system_id, with unsafe characters replaced.
// Only the newest 20 trace files are kept.
func TestFiles(t *testing.T) {
	s := startSystem(t)
	st := s.start(Filter{SystemID: "../b a\x00nk"}, Options{})
	if !strings.HasPrefix(st.File, "trace-___b_a_nk-") || filepath.Base(st.File) != st.File {
		t.Errorf("file name = %q, want the prefix trace-___b_a_nk- and no directory", st.File)
	}
	s.Stop()
	info, err := os.Stat(filepath.Join(s.dir, st.File))
	if err != nil || info.Mode() != 0o600 {
		t.Errorf("file mode = %v (error %v), want 0600", info.Mode(), err)
	}
	now := time.Now()
	for i := range 25 {
		s.touch(fmt.Sprintf("trace-x%02d-1.pcap", i), now.Add(-time.Duration(i)*time.Minute))
	}
	s.touch("notes.txt", now.Add(-100*time.Hour))
	s.touch("trace-mine.txt", now.Add(-100*time.Hour))
	st = s.start(Filter{Number: secretPhone}, Options{})
	files := s.files()
	if len(files) != maxFiles+2 {
		t.Errorf("the directory has %d files, want %d trace files and 2 unrelated files: %v", len(files), maxFiles, files)
	}
	for name, want := range map[string]bool{st.File: true, "trace-x00-1.pcap": true, "trace-x18-1.pcap": false, "trace-x24-1.pcap": false} {
		if _, err := os.Stat(filepath.Join(s.dir, name)); (err == nil) != want {
			t.Errorf("file %s exists = %v, want %v", name, err == nil, want)
		}
	}
	for _, name := range []string{"../harness_test.go", "notes.txt", "trace-x24-1.pcap", "trace-/../../x.pcap", "/etc/passwd", "trace-\x00.pcap"} {
		if f, err := s.Open(name); !errors.Is(err, ErrNoFile) {
			t.Errorf("Open(%q) = %v, %v; want ErrNoFile", name, f, err)
		}
	}
}

func (s *system) touch(name string, at time.Time) {
	s.t.Helper()
	path := filepath.Join(s.dir, name)
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		s.t.Fatal(err)
	}
	if err := os.Chtimes(path, at, at); err != nil {
		s.t.Fatal(err)
	}
}

// An idleServer is a Server without sessions.
type idleServer struct{ tracer smpp.Tracer }

func (q *idleServer) SetTracer(t smpp.Tracer) { q.tracer = t }

// Every hour, Recorder.Run removes the trace files that are older than a day. Before Run
// returns, it stops any running trace.
func TestOldFilesGo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &system{t: t, dir: t.TempDir()}
		q := new(idleServer)
		s.Recorder = NewRecorder(q, s.dir, slog.New(slog.DiscardHandler))
		ctx, stop := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- s.Run(ctx) }()
		s.touch("trace-old-1.pcap", time.Now().Add(-23*time.Hour))
		s.touch("trace-new-1.pcap", time.Now().Add(-20*time.Hour))
		time.Sleep(sweepEvery + time.Second)
		synctest.Wait()
		if files := s.files(); len(files) != 2 {
			t.Errorf("files after one hour = %v, want both files", files)
		}
		time.Sleep(sweepEvery)
		synctest.Wait()
		if files := s.files(); len(files) != 1 || files[0] != "trace-new-1.pcap" {
			t.Errorf("files after two hours = %v, want only trace-new-1.pcap", files)
		}
		s.start(Filter{SystemID: "bank"}, Options{Time: MaxTime})
		if q.tracer == nil {
			t.Error("Start did not set the server's tracer")
		}
		stop()
		if err := <-done; err != nil {
			t.Error(err)
		}
		if st, _ := s.Status(); st.Running || st.Reason != EndedStopped || q.tracer != nil {
			t.Errorf("after Run returned: status = %+v, want a stopped trace and no tracer", st)
		}
		if _, err := s.Start(Filter{SystemID: "bank"}, Options{}); !errors.Is(err, ErrClosed) {
			t.Errorf("after Run returned: Start error = %v, want ErrClosed", err)
		}
	})
}

// Start fails if the directory for trace files cannot be created.
func TestNoFileNoTrace(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(dir, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	q := new(idleServer)
	r := NewRecorder(q, filepath.Join(dir, "traces"), slog.New(slog.DiscardHandler))
	if _, err := r.Start(Filter{SystemID: "bank"}, Options{}); err == nil || errors.Is(err, ErrInvalid) || errors.Is(err, fs.ErrExist) {
		t.Errorf("Start error = %v, want a failure to create the directory", err)
	}
	if q.tracer != nil {
		t.Error("Start set the server's tracer although it could not create the file")
	}
}

// The hourly sweep can remove the same files as Start.
func TestStartDuringASweep(t *testing.T) {
	s := startSystem(t)
	for range 10 {
		for i := range 100 {
			s.touch(fmt.Sprintf("trace-old-%d.pcap", i), time.Now().Add(-2*maxAge))
		}
		swept := make(chan error, 1)
		go func() { swept <- s.folder.prune(time.Now(), maxFiles) }()
		s.start(Filter{SystemID: "bank"}, Options{})
		s.Stop()
		if err := <-swept; err != nil {
			t.Fatalf("sweep: %v", err)
		}
	}
}
