package smpptrace

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

// runAllOperations binds and sends every kind of request. It returns the number of PDUs sent
// and received.
func (s *system) runAllOperations(account string) int {
	s.t.Helper()
	e := s.bind(account)
	long := strings.Repeat(secretText+" ", 2900) // needs two TCP segments
	requests := []smpp.PDU{
		&smpp.SubmitSM{SourceAddr: "10690000", DestinationAddr: secretPhone, ShortMessage: secretText},
		&smpp.SubmitSM{DestinationAddr: "+86" + secretPhone, DataCoding: 8, ShortMessage: ucs2(secretText)},
		&smpp.SubmitSM{DestinationAddr: secretPhone, ESMClass: 0x40, DataCoding: 8, ShortMessage: udh + ucs2(secretText)},
		&smpp.SubmitSM{DestinationAddr: secretPhone, TLVs: smpp.TLVs("").With(smpp.TagMessagePayload, long)},
		&smpp.SubmitSM{DestinationAddr: secretPhone, TLVs: smpp.TLVs("").With(0x1400, "SMS_1").With(0x1401, secretText)},
		&smpp.DataSM{DestinationAddr: secretPhone, TLVs: smpp.TLVs("").With(smpp.TagMessagePayload, secretText)},
		&smpp.SubmitMulti{Message: smpp.SubmitSM{ShortMessage: secretText}, Destinations: []smpp.Destination{{Addr: secretPhone}, {List: "staff"}}},
		&smpp.QuerySM{MessageID: "0000000001", SourceAddr: "10690000"},
		&smpp.QuerySM{MessageID: secretPhone}, // A client may put private data in message_id.
		&smpp.CancelSM{MessageID: "0000000001", DestinationAddr: secretPhone},
		&smpp.ReplaceSM{MessageID: "0000000001", ShortMessage: secretText},
		&smpp.EnquireLink{},
	}
	for _, p := range requests {
		e.Send(p)
		resp, _ := p.CommandID().Response()
		e.Expect(resp)
	}
	submit(e, secretPhone, 1) // This exchanges six PDUs.
	e.Send(&smpp.Unbind{})
	e.Expect(smpp.UnbindRespID)
	e.ExpectClosed()
	return 2*(1+len(requests)) + 6 + 2
}

// A masked trace file contains no message text, whole phone number or password. An unmasked
// file contains the texts and numbers, but no password. The log never contains any of the
// three.
func TestNothingPrivateIsWritten(t *testing.T) {
	for _, unmasked := range []bool{false, true} {
		t.Run(fmt.Sprint("unmasked ", unmasked), func(t *testing.T) {
			s := startSystem(t)
			s.start(Filter{SystemID: "bank"}, Options{Unmasked: unmasked})
			n := s.runAllOperations("bank")
			st, file := s.finish()
			if st.PDUs != uint64(n) || st.Dropped != 0 || st.Reason != EndedStopped {
				t.Errorf("status = %+v, want a stopped trace with %d PDUs and none dropped", st, n)
			}
			wantNone(t, "the file", file, secretPassword)
			if !unmasked {
				wantNone(t, "the file", file, secretText, "private", "471153", secretPhone, secretPhone[3:])
			} else if !bytes.Contains(file, []byte(secretText)) || !bytes.Contains(file, []byte(secretPhone)) {
				t.Error("the text or the phone number is missing from the unmasked file")
			}
			logs := s.logs.String()
			wantNone(t, "the log", []byte(logs), secretPassword, secretText, "private", "471153", secretPhone, secretPhone[3:])
			if got := strings.Count(logs, `msg="pdu traced"`); got != n {
				t.Errorf("logged PDUs = %d, want %d", got, n)
			}
			for _, want := range []string{
				"direction=received command=submit_sm status=ESME_ROK seq=2 length=", " direction=sent command=submit_sm_resp status=ESME_ROK seq=2 length=27 message_id=0000000001\n",
				"command=deliver_sm status=ESME_ROK seq=268435456 length=", " message_id=0000000008\n", "reason=stopped",
			} {
				if !strings.Contains(logs, want) {
					t.Errorf("the log does not contain %q", want)
				}
			}
			if level := map[bool]string{false: "INFO", true: "WARN"}[unmasked]; !strings.Contains(logs, "level="+level+` msg="trace started"`) {
				t.Errorf("\"trace started\" was not logged at level %s", level)
			}
		})
	}
}

// A trace with an account filter contains exactly the PDUs of that account. This includes
// refused binds, and sessions that were bound before the trace started.
func TestOneAccount(t *testing.T) {
	s := startSystem(t)
	before, other := s.bind("bank"), s.bind("other")
	s.start(Filter{SystemID: "bank"}, Options{})
	submit(before, secretPhone, 0)
	submit(other, secretPhone, 0)
	after := s.bind("bank")
	submit(after, secretPhone, 0)
	s.bind("bank2")
	if st := smpptest.Dial(t, s.addr).Bind(smpp.Transmitter, "bank", "wrong"); st != smpp.StatusInvPaswd {
		t.Fatal(st)
	}
	broken := smpptest.Dial(t, s.addr)
	broken.SendRaw(withBody(smpp.BindTransceiverID, "bank\x00"+secretPassword))
	broken.ExpectClosed()
	st, file := s.finish()
	for command, want := range map[string]int{
		"submit_sm": 2, "submit_sm_resp": 2, "bind_transceiver": 2, "bind_transceiver_resp": 2,
		"bind_transmitter": 1, "bind_transmitter_resp": 1, "enquire_link": 0,
	} {
		if got := s.logs.traced(command); got != want {
			t.Errorf("traced %d PDUs of type %s, want %d", got, command, want)
		}
	}
	if st.PDUs != 10 {
		t.Errorf("traced PDUs = %d, want 10", st.PDUs)
	}
	wantNone(t, "the file", file, "other", "bank2", secretPassword, "wrong")
}

// A trace with a phone number filter contains the requests, receipts and responses for that
// number. The format of the number does not matter.
func TestOneNumber(t *testing.T) {
	s := startSystem(t)
	one, two := s.bind("bank"), s.bind("shop")
	st := s.start(Filter{Number: "+86 139-1234-5678"}, Options{})
	submit(one, "13700000000", 1)
	// The account has not sent to the traced number yet, so this bind is not traced.
	s.bind("bank")
	submit(one, secretPhone, 1)
	submit(two, "0086"+secretPhone, 0)
	two.Send(&smpp.SubmitMulti{Destinations: []smpp.Destination{{Addr: "13700000000"}, {Addr: "86" + secretPhone}}})
	two.Expect(smpp.SubmitMultiRespID)
	two.Send(&smpp.QuerySM{MessageID: "1", SourceAddr: "10690000"})
	two.Expect(smpp.QuerySMRespID)
	s.bind("bank")
	s.bind("else")
	if st.Number != "+86**********5678" {
		t.Errorf("Status.Number = %q, want +86**********5678", st.Number)
	}
	st, _ = s.finish()
	for command, want := range map[string]int{
		"submit_sm": 2, "submit_sm_resp": 2, "deliver_sm": 1, "deliver_sm_resp": 1, "submit_multi": 1, "submit_multi_resp": 1,
		"query_sm": 0, "query_sm_resp": 0, "enquire_link": 0, "bind_transceiver": 1, "bind_transceiver_resp": 1,
	} {
		if got := s.logs.traced(command); got != want {
			t.Errorf("traced %d PDUs of type %s, want %d", got, command, want)
		}
	}
	if !strings.HasPrefix(st.File, "trace-number-") {
		t.Errorf("file name = %q, want the prefix trace-number-", st.File)
	}
	s.start(Filter{SystemID: "shop", Number: secretPhone}, Options{})
	submit(one, secretPhone, 0)
	submit(two, secretPhone, 0)
	submit(two, "13700000000", 0)
	s.bind("shop")
	s.bind("bank")
	if st, _ = s.finish(); st.PDUs != 4 {
		t.Errorf("filter by account and number: PDUs = %d, want 4", st.PDUs)
	}
}

func TestTimeEndsATrace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := smpptest.NewListener()
		s := startOn(t, l)
		conn, err := l.Dial()
		if err != nil {
			t.Fatal(err)
		}
		e := smpptest.New(t, conn)
		began := time.Now()
		if st := s.start(Filter{SystemID: "bank"}, Options{}); st.Until != began.Add(DefaultTime) {
			t.Errorf("planned duration = %s, want DefaultTime", st.Until.Sub(began))
		}
		s.Stop()
		const takes = 5 * time.Second // shorter than the enquire_link interval
		s.start(Filter{SystemID: "bank"}, Options{Time: takes})
		e.MustBind(smpp.Transceiver, "bank", secretPassword)
		submit(e, secretPhone, 0)
		time.Sleep(takes - time.Nanosecond)
		synctest.Wait()
		if st, _ := s.Status(); !st.Running || st.PDUs != 4 {
			t.Errorf("status just before the deadline = %+v, want a running trace with 4 PDUs", st)
		}
		time.Sleep(time.Nanosecond)
		synctest.Wait()
		if st, _ := s.Status(); st.Running || st.Reason != EndedTime || st.Until != began.Add(takes) {
			t.Errorf("status at the deadline = %+v, want a finished trace with EndedTime", st)
		}
		submit(e, secretPhone, 0)
		if st, _ := s.finish(); st.PDUs != 4 || st.Reason != EndedTime {
			t.Errorf("status after the deadline = %+v, want 4 PDUs and EndedTime", st)
		}
		e.Close()
	})
}

// A trace ends when the next PDU would exceed the size limit. The file still gets its final
// summary.
func TestFileHasItsSize(t *testing.T) {
	s := startSystem(t)
	e := s.bind("bank")
	const size = 4 << 10
	s.start(Filter{SystemID: "bank"}, Options{Size: size})
	for range 100 {
		submit(e, secretPhone, 0)
	}
	<-s.finished
	st, file := s.finish()
	if st.Reason != EndedSize || len(file) > size || len(file) < size/2 || st.Dropped == 0 && st.PDUs > 30 {
		t.Errorf("file size = %d, status = %+v; want 2 to 4 KiB and EndedSize", len(file), st)
	}
	if !bytes.Contains(file, []byte(fmt.Sprintf("masked: %s, %d PDUs, %d more dropped", EndedSize, st.PDUs, st.Dropped))) {
		t.Error("the final summary is missing from the file")
	}
}

// A gate is a writer that blocks until its channel is closed.
type gate struct {
	open chan struct{}
	bytes.Buffer
}

func (g *gate) Write(b []byte) (int, error) {
	<-g.open
	return g.Buffer.Write(b)
}

// A blocked file write must not block the sessions. The trace drops PDUs instead, and its
// summary says how many.
func TestOverflowIsCounted(t *testing.T) {
	s := startSystem(t)
	e := s.bind("bank")
	g := &gate{open: make(chan struct{})}
	tr, err := New(Filter{SystemID: "bank"}, Options{}, g, "a file", slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	s.srv.SetTracer(tr)
	done := make(chan error, 1)
	ctx, cancel := context.WithCancel(t.Context())
	go func() { done <- tr.Run(ctx) }()
	payload := smpp.TLVs("").With(smpp.TagMessagePayload, strings.Repeat("x", 60_000))
	const n = 200 // 12 MB, more than the trace's 8 MiB buffer
	for range n {
		e.Send(&smpp.SubmitSM{DestinationAddr: secretPhone, TLVs: payload})
		e.Expect(smpp.SubmitSMRespID)
	}
	s.srv.SetTracer(nil)
	tr.queue.mu.Lock()
	dropped := tr.queue.dropped
	tr.queue.mu.Unlock()
	if dropped == 0 {
		t.Error("no PDU was dropped although the writer was blocked")
	}
	close(g.open)
	cancel()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	st := tr.Status()
	if st.Dropped != dropped || st.PDUs+st.Dropped != 2*n {
		t.Errorf("written PDUs = %d, dropped PDUs = %d; want %d and %d", st.PDUs, st.Dropped, 2*n-dropped, dropped)
	}
	if !strings.Contains(g.String(), fmt.Sprintf("%d more dropped", dropped)) {
		t.Error("the file does not report the dropped PDUs")
	}
}

var errDisk = errors.New("no space left on device")

// A fullDisk is a writer that fails after a given number of bytes.
type fullDisk struct{ room int }

func (f *fullDisk) Write(b []byte) (int, error) {
	if f.room -= len(b); f.room < 0 {
		return 0, errDisk
	}
	return len(b), nil
}

// A write error ends the trace, but does not affect the sessions.
func TestDiskFails(t *testing.T) {
	s := startSystem(t)
	e := s.bind("bank")
	tr, err := New(Filter{SystemID: "bank"}, Options{}, &fullDisk{room: 300 << 10}, "a file", slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	s.srv.SetTracer(tr)
	done := make(chan error, 1)
	go func() { done <- tr.Run(t.Context()) }()
	payload := smpp.TLVs("").With(smpp.TagMessagePayload, strings.Repeat("x", 60_000))
	for range 20 {
		e.Send(&smpp.SubmitSM{DestinationAddr: secretPhone, TLVs: payload})
		e.Expect(smpp.SubmitSMRespID)
	}
	if err := <-done; !errors.Is(err, errDisk) {
		t.Errorf("Run = %v, want %v", err, errDisk)
	}
	if st := tr.Status(); st.Running || st.Reason != EndedFailed {
		t.Errorf("status = %+v, want a finished trace with EndedFailed", st)
	}
	submit(e, secretPhone, 0)
}

// The trace file must contain the complete TCP streams of all concurrent sessions.
func TestManySessionsAtOnce(t *testing.T) {
	s := startSystem(t)
	s.start(Filter{SystemID: "bank"}, Options{})
	var all sync.WaitGroup
	var mu sync.Mutex
	want := 0
	for range 8 {
		all.Go(func() {
			e := smpptest.Dial(t, s.addr)
			e.MustBind(smpp.Transceiver, "bank", secretPassword)
			n := 1 + rand.IntN(40)
			for range n {
				submit(e, secretPhone, 1)
			}
			mu.Lock()
			defer mu.Unlock()
			want += 2 + 6*n
		})
	}
	all.Wait()
	st, file := s.finish()
	if st.PDUs != uint64(want) || st.Dropped != 0 {
		t.Errorf("written PDUs = %d, dropped PDUs = %d; want %d and 0", st.PDUs, st.Dropped, want)
	}
	streams := readPcap(t, file)
	if len(streams) != 16 {
		t.Errorf("TCP streams = %d, want 16", len(streams))
	}
	got := 0
	for _, octets := range streams {
		r := smpp.NewReader(bytes.NewReader(octets), smpp.MaxPDU)
		for {
			_, _, err := r.Next()
			if err == io.EOF {
				break
			}
			if err != nil {
				t.Fatal(err)
			}
			got++
		}
	}
	if got != want {
		t.Errorf("%d PDUs in the streams, want %d", got, want)
	}
}
