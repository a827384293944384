package hostile

import (
	"fmt"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/smpp"
)

// floodCases returns test cases that send very many PDUs. A client that keeps reading must get
// every response. If a client does not read, the node must stop reading too, and then close the
// connection.
func floodCases() []hostileCase {
	link := encodePDU(1, &smpp.EnquireLink{})
	return []hostileCase{
		{"submits whose answers are not read", long(unread(encodePDU(1, validSubmit()), ""))},
		{"enquire_links whose answers are not read", unread(link, "")},
		{"queries whose answers are not read", long(unread(encodePDU(1, &smpp.QuerySM{MessageID: "00000fffff"}), "query_sm"))},
		{"unknown commands whose answers are not read", unread(withBody(0xBAD, 1, ""), "")},
		{"submit_multi whose answers are not read", long(unread(encodePDU(1, multiOf(254, func(i int) smpp.Destination {
			return smpp.Destination{Addr: fmt.Sprint("bad", i)}
		})), ""))},
		{"enquire_links", flood("mark", 4, 25_000, link, 0)},
		{"submits", flood("mark", 4, 2_500, encodePDU(1, validSubmit()), 0)},
		{"submits above the account's rate", flood("slow", 4, 2_500, encodePDU(1, validSubmit()), 0, smpp.StatusThrottled)},
		{"submits above the account's window", flood("mallory", 4, 2_500, encodePDU(1, validSubmit()), 0, smpp.StatusMsgQFul)},
		{"submits of 64 KiB", flood("mark", 2, 200, encodePDU(1, validSubmit(payload(0, string(repeat(65000, []byte("a")))))), smpp.StatusInvMsgLen)},
		{"unsolicited responses", responses},
		{"binds and unbinds", churn},
		{"disconnects during binds", brokenBinds},
		{"wrong passwords from 200 addresses", wrongFromEverywhere},
		{"wrong passwords from one address", refusedBinds(func(i int) *smpp.Bind {
			b := bindOf("victim", smpp.Transceiver)
			b.Password = fmt.Sprint("private", i)
			return b
		}, smpp.StatusInvPaswd, smpp.StatusBindFail)},
		{"unknown system_ids from one address", refusedBinds(func(i int) *smpp.Bind {
			return bindOf(fmt.Sprint("nobody", i), smpp.Transmitter)
		}, smpp.StatusInvSysID, smpp.StatusBindFail)},
		{"a thousand binds in one connection", manyBinds},
	}
}

// maxUnreadBytes is how much the node may buffer for clients that do not read. The limit
// excludes kernel buffers.
const maxUnreadBytes = 2 << 20

// hostileBindTimeout is the bind_timeout in hostileConfig. It must exceed 5 s, because the node
// waits 5 s before it responds to a locked-out client.
const hostileBindTimeout = 7 * time.Second

// maxWrittenBytes applies to a client that never reads. The test fails if the client manages to
// send more than this. The node should stop reading much earlier, as soon as responses fill its
// send buffer.
const maxWrittenBytes = 64 << 20

// unread returns a test that sends b repeatedly and never reads. The node must stop reading and
// then close the session. The test detects the close in the node's metrics, because a client
// with a full receive window might not get the RST.
//
// The test times out only when there is no progress. A successful write counts as progress.
// However, a blocked write continues only after the node has read about 300 KiB. That takes a
// long time if the node handles the requests slowly. For slow requests, set command to their
// name, such as "query_sm". Each request that the node reads then also counts as progress.
//
// The client's kernel may run out of memory and drop TCP acknowledgements. Both directions then
// stall before the node's buffers are full. In that case the enquire_link timeout closes the
// session.
func unread(b []byte, command string) func(*testing.T, *attackTarget) {
	counter := fmt.Sprintf("smppbridge_smpp_pdus_total{command=%q,direction=\"in\"}", command)
	return func(t *testing.T, h *attackTarget) {
		a := h.attackAs(t, "mute", smpp.Transceiver)
		cut := func() float64 { return h.endedSessions(t, "slow_reader") + h.endedSessions(t, "enquire_link_timeout") }
		before := cut()
		b := repeat(1+(64<<10)/len(b), b)
		moved, written, handled := time.Now(), 0, 0.0
		for cut() == before {
			v, err := h.metricValues("smppbridge_smpp_buffered_bytes", counter)
			if err != nil || v[0] > maxUnreadBytes {
				t.Fatalf("buffered bytes and PDU count = %v, error = %v; want at most 2 MiB buffered", v, err)
			}
			n := a.writeFor(b, written%len(b), 200*time.Millisecond)
			written += n
			if n > 0 || v[1] != handled {
				moved, handled = time.Now(), v[1]
			}
			if time.Since(moved) > attackTimeout || written > maxWrittenBytes {
				v, err := h.metricValues("smppbridge_smpp_connections", "smppbridge_smpp_buffered_bytes")
				t.Fatalf("the session is still open after %d bytes; connections and buffered bytes = %v, error = %v; session stacks:\n%s",
					written, v, err, h.stacks("smpp.(*Session)"))
			}
		}
	}
}

// writeFor sends b repeatedly for the duration d, and returns the number of bytes written. The
// first write starts at b[from]. This lets the caller finish a partly written PDU.
func (a *attacker) writeFor(b []byte, from int, d time.Duration) (written int) {
	until := time.Now().Add(d)
	if err := a.SetWriteDeadline(until); err != nil {
		return 0
	}
	for {
		n, err := a.Write(b[(from+written)%len(b):])
		written += n
		if err != nil { // The write timed out, or the node disconnected. The caller detects a disconnect in the node's metrics.
			return written
		}
	}
}

// endedSessions returns the number of sessions that ended for the given reason.
func (h *attackTarget) endedSessions(t *testing.T, reason string) float64 {
	t.Helper()
	v, err := h.metricValues(fmt.Sprintf("smppbridge_smpp_session_ends_total{reason=%q}", reason))
	if err != nil {
		t.Fatal(err)
	}
	return v[0]
}

// flood returns a test that opens several sessions. Each session sends n copies of the PDU b.
// Each response must have one of the given statuses.
func flood(account string, sessions, n int, b []byte, statuses ...smpp.Status) func(*testing.T, *attackTarget) {
	may := statusesOf(statuses...)
	return func(t *testing.T, h *attackTarget) {
		err := inParallel(sessions, func(int) error {
			a, err := dialFrom(h.source(), h.addr)
			if err != nil {
				return err
			}
			defer a.Close()
			if err := a.bind(account, smpp.Transmitter); err != nil {
				return err
			}
			sent := make(chan error, 1)
			go func() {
				sent <- func() error {
					for left := n; left > 0; left -= min(left, 50) {
						if err := a.raw(repeat(min(left, 50), b)); err != nil {
							return err
						}
					}
					return nil
				}()
			}()
			for k := range n {
				h, _, err := a.next()
				if err != nil {
					return fmt.Errorf("after %d answers: %w", k, err)
				}
				if !may(0, h) {
					return fmt.Errorf("response number %d is unexpected: %v %v", k, h.ID, h.Status)
				}
			}
			if err := <-sent; err != nil {
				return err
			}
			return a.expectOpen()
		})
		if err != nil {
			t.Error(err)
		}
	}
}

// responses sends response PDUs that answer no request. The node must ignore them.
func responses(t *testing.T, h *attackTarget) {
	a := h.attackAs(t, "mark", smpp.Transceiver)
	for range 100 {
		if err := a.raw(repeat(20, everyResponse())); err != nil {
			t.Fatal(err)
		}
	}
	if err := a.expectOpen(); err != nil {
		t.Error(err)
	}
}

// churn repeatedly binds, submits and unbinds in eight goroutines.
func churn(t *testing.T, h *attackTarget) {
	err := inParallel(8, func(int) error {
		for range 15 {
			a, err := dialFrom(h.source(), h.addr)
			if err != nil {
				return err
			}
			err = a.raw(join(encodePDU(1, bindOf("mark", smpp.Transceiver)), encodePDU(2, validSubmit()), encodePDU(3, &smpp.Unbind{})))
			if err == nil {
				err = a.expect(answer{smpp.BindTransceiverRespID, 0, 1}, submitted(2, 0), answer{smpp.UnbindRespID, 0, 3})
			}
			if err == nil {
				err = a.expectClosed()
			}
			a.Close()
			if err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

// brokenBinds sends binds and disconnects before the response.
func brokenBinds(t *testing.T, h *attackTarget) {
	for i := range 100 {
		a, err := dialFrom(h.source(), h.addr)
		if err != nil {
			t.Fatal(err)
		}
		if err := a.send(1, bindOf("mark", smpp.Transceiver)); err != nil {
			t.Fatal(err)
		}
		if i%2 == 0 {
			a.reset()
		}
		a.Close()
	}
}

// wrongFromEverywhere sends wrong passwords for one account from 200 IP addresses. Meanwhile,
// the account's real client binds from its usual address. Those binds must succeed quickly.
func wrongFromEverywhere(t *testing.T, h *attackTarget) {
	owner := func() error {
		a, err := dialFrom(h.home, h.addr)
		if err != nil {
			return err
		}
		defer a.Close()
		return a.bind("victim", smpp.Transceiver)
	}
	if err := owner(); err != nil {
		t.Fatal(err)
	}
	guessing := make(chan error, 1)
	var refused atomic.Int32
	go func() {
		guessing <- inParallel(200, func(i int) error {
			return h.refusedOrClosed(&refused, h.source(), bindWith("victim", fmt.Sprint("guess", i)), smpp.StatusInvPaswd, smpp.StatusBindFail)
		})
	}()
	for range 5 {
		began := time.Now()
		if err := owner(); err != nil {
			t.Errorf("the bind with the correct password failed: %v", err)
		}
		if took := time.Since(began); took > 5*time.Second {
			t.Errorf("the bind with the correct password took %v, want at most 5s", took)
		}
	}
	if err := <-guessing; err != nil || refused.Load() == 0 {
		t.Errorf("refused guesses = %d, error = %v; want at least one and no error", refused.Load(), err)
	}
}

func bindWith(account, password string) *smpp.Bind {
	b := bindOf(account, smpp.Transceiver)
	b.Password = password
	return b
}

// refusedOrClosed is like refusedBind, but also allows a disconnect at bind_timeout. The node
// checks passwords one at a time, so a bind may time out on a busy machine. Only a refusal
// increments *refused.
func (h *attackTarget) refusedOrClosed(refused *atomic.Int32, from net.IP, b *smpp.Bind, statuses ...smpp.Status) error {
	began := time.Now()
	err := h.refusedBind(from, b, statuses...)
	switch {
	case err == nil:
		refused.Add(1)
	case isClosed(err) && time.Since(began) > hostileBindTimeout-time.Second/2:
		return nil
	}
	return err
}

// refusedBind sends one bind. The node must refuse it and close the connection.
func (h *attackTarget) refusedBind(from net.IP, b *smpp.Bind, statuses ...smpp.Status) error {
	a, err := dialFrom(from, h.addr)
	if err != nil {
		return err
	}
	defer a.Close()
	if err := a.send(1, b); err != nil {
		return err
	}
	hd, _, err := a.next()
	if err != nil {
		return err
	}
	if !statusesOf(statuses...)(0, hd) {
		return fmt.Errorf("unexpected response %v with status %v", hd.ID, hd.Status)
	}
	return a.expectClosed()
}

// refusedBinds sends 40 invalid binds from one address, 20 at a time.
func refusedBinds(bind func(i int) *smpp.Bind, statuses ...smpp.Status) func(*testing.T, *attackTarget) {
	return func(t *testing.T, h *attackTarget) {
		from := h.source()
		var refused atomic.Int32
		err := inParallel(20, func(i int) error {
			for k := range 2 {
				if err := h.refusedOrClosed(&refused, from, bind(2*i+k), statuses...); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil || refused.Load() == 0 {
			t.Errorf("refused binds = %d, error = %v; want at least one and no error", refused.Load(), err)
		}
	}
}

// manyBinds sends 1,000 binds with wrong passwords over one connection. The node must refuse
// the first bind and then close the connection.
func manyBinds(t *testing.T, h *attackTarget) {
	a := h.attack(t)
	var b []byte
	for i := range 1000 {
		b = smpp.Append(b, 0, uint32(i), bindWith("victim", fmt.Sprint("many", i)))
	}
	if err := a.raw(b); err != nil && !isClosed(err) {
		t.Fatal(err)
	}
	hd, _, err := a.next()
	if err != nil || hd.Sequence != 0 || hd.Status != smpp.StatusInvPaswd && hd.Status != smpp.StatusBindFail {
		t.Fatalf("response = %v %v, sequence_number = %d, error = %v; want a refusal of the first bind", hd.ID, hd.Status, hd.Sequence, err)
	}
	if err := a.expectClosed(); err != nil {
		t.Error(err)
	}
}
