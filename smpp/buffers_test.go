package smpp_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

// fillingBackend is a backend that fills the output buffers of receivers with deliver_sm.
type fillingBackend struct {
	backend
	mu       sync.Mutex
	sessions []*smpp.Session // sessions bound as receivers
}

func (b *fillingBackend) Bind(_ context.Context, s *smpp.Session, _ *smpp.Bind) (smpp.Options, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if s.BindType() == smpp.Receiver {
		b.sessions = append(b.sessions, s)
	}
	return smpp.Options{DeliverWindow: 1 << 20}, nil
}

var long = &smpp.DeliverSM{SourceAddr: "86", TLVs: smpp.TLVs("").With(smpp.TagMessagePayload, strings.Repeat("x", 1000))}

// fill queues deliver_sm PDUs on each session until the session refuses one.
func (b *fillingBackend) fill(t *testing.T) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, s := range b.sessions {
		for {
			err := s.DeliverSM(long, nil)
			if errors.Is(err, smpp.ErrWindowFull) || errors.Is(err, smpp.ErrClosed) {
				break
			}
			if err != nil {
				t.Fatal(err)
			}
		}
	}
}

// The test binds 500 ESMEs that never read. In-memory connections have no kernel buffers, so the
// server's output buffers fill up. Their total must stay within MaxBuffered. One other ESME does read,
// and must still get its responses without a wait.
func TestSlowReadersStayWithinTheBound(t *testing.T) {
	const readers, bound = 500, 16 << 20
	reg := prometheus.NewRegistry()
	b := new(fillingBackend)
	synctest.Test(t, func(t *testing.T) {
		l := smpptest.NewListener()
		stop := serve(t, smpp.NewServer(smpp.Config{MaxBuffered: bound, WriteTimeout: time.Hour, Registerer: reg}, b), l)
		defer stop()
		dial := func() *smpptest.ESME {
			conn, err := l.Dial()
			if err != nil {
				t.Fatal(err)
			}
			return smpptest.New(t, conn)
		}
		good := dial()
		good.MustBind(smpp.Transmitter, "test", "secret")
		before := memory()
		for range readers {
			dial().MustBind(smpp.Receiver, "test", "secret")
		}
		for range 100 {
			b.fill(t)
			start := time.Now()
			good.Send(hello)
			good.Expect(smpp.SubmitSMRespID)
			if waited := time.Since(start); waited > 0 {
				t.Fatalf("the response waited for %v of fake time, want no wait", waited)
			}
			time.Sleep(smpp.BindPause / 25)
		}
		// The server must be at rest for the measurement. At the end of BindPause, each session copies its
		// output, and a collection that runs meanwhile counts both copies.
		synctest.Wait()
		grown := int64(memory()) - int64(before)
		const least = readers * bound / 2 / (readers + 1)
		held, err := metricValue(reg, "smppbridge_smpp_buffered_bytes")
		if err != nil || held < least || held > bound {
			t.Errorf("buffered bytes = %v (error %v), want %d to %d", held, err, least, bound)
		}
		if err := checkMetric(reg, "smppbridge_smpp_connections", fmt.Sprint(readers+1)); err != nil {
			t.Errorf("a session was closed although MaxBuffered was not exceeded: %v", err)
		}
		t.Logf("buffered bytes = %.0f, memory growth = %d bytes", held, grown)
		// The buffers should hold about half of MaxBuffered. Allow twice that, because buffers have
		// spare capacity. Add 24 KiB for each session and its ESME.
		if limit := int64(bound + readers*24<<10); grown > limit {
			t.Errorf("memory growth = %d bytes, want at most %d", grown, limit)
		}
	})
}

func memory() uint64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc + m.StackInuse
}

// While there are few sessions, each may buffer a lot of output. As more sessions fill their
// buffers, the total exceeds MaxBuffered. The server must then close the sessions with the
// largest buffers.
func TestSessionsWithTheLargestBuffersAreClosed(t *testing.T) {
	const bound = 2 << 20
	reg := prometheus.NewRegistry()
	b := new(fillingBackend)
	synctest.Test(t, func(t *testing.T) {
		l := smpptest.NewListener()
		stop := serve(t, smpp.NewServer(smpp.Config{MaxBuffered: bound, WriteTimeout: time.Hour, Registerer: reg}, b), l)
		defer stop()
		dial := func() *smpptest.ESME {
			conn, err := l.Dial()
			if err != nil {
				t.Fatal(err)
			}
			return smpptest.New(t, conn)
		}
		good := dial()
		good.MustBind(smpp.Transmitter, "test", "secret")
		var slow []*smpptest.ESME
		for range 30 {
			e := dial()
			e.MustBind(smpp.Receiver, "test", "secret")
			b.fill(t)
			slow = append(slow, e)
		}
		time.Sleep(time.Second)
		synctest.Wait()
		if held, err := metricValue(reg, "smppbridge_smpp_buffered_bytes"); err != nil || held > bound || held < bound/4 {
			t.Errorf("buffered bytes = %v (error %v), want 25%% to 100%% of %d", held, err, bound)
		}
		cut, err := metricValue(reg, "smppbridge_smpp_session_ends_total{reason=buffer_limit}")
		if err != nil || cut < 1 || cut > 6 {
			t.Errorf("closed sessions = %v (error %v), want 1 to 6", cut, err)
		}
		slow[0].ExpectClosed()
		// These two sessions have small buffers and must stay open.
		for _, e := range []*smpptest.ESME{good, slow[len(slow)-1]} {
			go func() { _, _ = io.Copy(io.Discard, e.Conn()) }()
			e.Send(&smpp.EnquireLink{})
		}
		synctest.Wait()
		if open, err := metricValue(reg, "smppbridge_smpp_connections"); err != nil || open != 31-cut {
			t.Errorf("open connections = %v (error %v), closed sessions = %v; want a sum of 31", open, err, cut)
		}
	})
}

// Incomplete incoming PDUs count towards MaxBuffered.
func TestLongPDUsThatDoNotEnd(t *testing.T) {
	reg := prometheus.NewRegistry()
	inMemory(t, smpp.Config{MaxBuffered: 1 << 20, Registerer: reg}, func(t *testing.T, srv *smpp.Server, _ *backend, dial func() *smpptest.ESME) {
		whole := smpp.Append(nil, 0, 2, &smpp.SubmitSM{TLVs: smpp.TLVs("").With(smpp.TagMessagePayload, strings.Repeat("x", 65000))})
		good := dial()
		good.MustBind(smpp.Transmitter, "test", "secret")
		for range 20 {
			e := dial()
			e.MustBind(smpp.Transmitter, "test", "secret")
			// Ignore write errors, because the server closes some of these connections.
			_, _ = e.Conn().Write(whole[:len(whole)-1])
		}
		time.Sleep(time.Second)
		synctest.Wait()
		if held, err := metricValue(reg, "smppbridge_smpp_buffered_bytes"); err != nil || held > 1<<20 || held < 1<<19 {
			t.Errorf("buffered bytes = %v (error %v), want 512 KiB to 1 MiB", held, err)
		}
		if cut, err := metricValue(reg, "smppbridge_smpp_session_ends_total{reason=buffer_limit}"); err != nil || cut < 3 || cut > 6 {
			t.Errorf("closed sessions = %v (error %v), want 3 to 6", cut, err)
		}
		good.SendRaw(whole)
		good.Expect(smpp.SubmitSMRespID)
	})
}

// MaxBuffered limits the buffers of all listeners together. Here the largest buffers are on one
// listener, and sessions on a second listener push the total over the limit. The server must
// close sessions on the first listener.
func TestBufferLimitCoversAllListeners(t *testing.T) {
	reg := prometheus.NewRegistry()
	whole := smpp.Append(nil, 0, 2, &smpp.SubmitSM{TLVs: smpp.TLVs("").With(smpp.TagMessagePayload, strings.Repeat("x", 65000))})
	synctest.Test(t, func(t *testing.T) {
		srv := smpp.NewServer(smpp.Config{MaxBuffered: 1 << 20, WriteTimeout: time.Hour, Registerer: reg}, new(backend))
		part := func(l *smpptest.Listener, octets int) *smpptest.ESME {
			conn, err := l.Dial()
			if err != nil {
				t.Fatal(err)
			}
			e := smpptest.New(t, conn)
			e.MustBind(smpp.Transmitter, "test", "secret")
			e.SendRaw(whole[:octets])
			return e
		}
		one, other := smpptest.NewListener(), smpptest.NewListener()
		stop := serve(t, srv, one)
		defer stop()
		ctx, cancel := context.WithCancel(t.Context())
		var serving sync.WaitGroup
		serving.Go(func() {
			if err := srv.Serve(ctx, other); err != nil {
				t.Errorf("Serve: %v", err)
			}
		})
		defer serving.Wait()
		defer cancel()
		value := func(name string) float64 {
			time.Sleep(time.Second)
			synctest.Wait()
			v, err := metricValue(reg, name)
			if err != nil {
				t.Fatal(err)
			}
			return v
		}
		for value("smppbridge_smpp_buffered_bytes") < 1<<20-66000 {
			part(one, len(whole)-1)
		}
		var good []*smpptest.ESME
		for value("smppbridge_smpp_session_ends_total{reason=buffer_limit}") == 0 {
			good = append(good, part(other, 30_000))
		}
		for _, e := range good {
			e.SendRaw(whole[30_000:])
			e.Expect(smpp.SubmitSMRespID)
		}
		if got := value("smppbridge_smpp_session_ends_total{reason=buffer_limit}"); got > 2 {
			t.Errorf("closed sessions = %v, want at most 2", got)
		}
	})
}

// metricValue returns the value of a series. The name has the form metric{a=x}{b=y}.
func metricValue(reg *prometheus.Registry, name string) (float64, error) {
	families, err := reg.Gather()
	if err != nil {
		return 0, err
	}
	for _, f := range families {
		for _, m := range f.Metric {
			series := f.GetName()
			for _, l := range m.Label {
				series += "{" + l.GetName() + "=" + l.GetValue() + "}"
			}
			if series == name {
				return m.GetCounter().GetValue() + m.GetGauge().GetValue(), nil
			}
		}
	}
	return 0, fmt.Errorf("no metric %s", name)
}

// TestIdleBindsAreCheap checks the memory use of an idle session after a burst. The measurement
// includes the ESME's TCP connection, but not the ESME's TLS state.
func TestIdleBindsAreCheap(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	if raceEnabled {
		t.Skip("the race detector distorts memory use")
	}
	ours := newAuthority(t)
	for _, tt := range []struct {
		name  string
		tr    smpp.Transport
		limit uint64
	}{
		{"plain", smpp.Transport{}, 24 << 10},
		{"TLS", smpp.Transport{TLS: load(t, ours.files(t, "centre")).Config()}, 64 << 10},
	} {
		t.Run(tt.name, func(t *testing.T) {
			const binds = 300
			_, addr := serveTransport(t, smpp.Config{}, tt.tr)
			before := memory()
			for range binds {
				idleBind(t, addr, tt.tr.TLS != nil)
			}
			var each uint64
			// The server frees idle buffers only after a delay, so the test must poll.
			err := eventually(func() error {
				if each = (memory() - before) / binds; each > tt.limit {
					return fmt.Errorf("bytes per bind = %d, want at most %d", each, tt.limit)
				}
				return nil
			})
			t.Logf("%d bytes per bind", each)
			if err != nil {
				t.Error(err)
			}
		})
	}
}

// idleBind binds, submits 100 messages and sends five enquire_links. The connection then stays
// idle until the test ends.
func idleBind(t testing.TB, addr string, secure bool) {
	raw, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { raw.Close() })
	conn := raw
	if secure {
		conn = tls.Client(raw, &tls.Config{InsecureSkipVerify: true})
	}
	pdus := smpp.Append(nil, 0, 1, &smpp.Bind{Type: smpp.Transceiver})
	pdus = append(pdus, bytes.Repeat(smpp.Append(nil, 0, 2, hello), 100)...)
	if _, err := conn.Write(pdus); err != nil {
		t.Fatal(err)
	}
	frames := smpp.NewReader(conn, smpp.MaxPDU)
	next := func() {
		if _, _, err := frames.Next(); err != nil {
			t.Fatal(err)
		}
	}
	for range 101 {
		next()
	}
	for range 5 {
		if _, err := conn.Write(smpp.Append(nil, 0, 3, &smpp.EnquireLink{})); err != nil {
			t.Fatal(err)
		}
		next()
	}
}
