package delivery

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/smpp"
	"smppbridge/store"
)

// A pickyESME answers a deliver_sm without optional parameters with one status, and any other
// deliver_sm with a second status.
type pickyESME struct {
	mu   sync.Mutex
	tags map[string][]string // the tags of each deliver_sm, by its first word; guarded by mu
}

func (r *rig) receivePicky(version byte, without, with smpp.Status) *pickyESME {
	conn, frames := r.bindReceiver("any", version)
	e, out := &pickyESME{tags: make(map[string][]string)}, &esme{conn: conn}
	go func() { // The goroutine ends when the connection closes.
		for {
			h, body, err := frames.Next()
			if err != nil {
				return
			}
			if h.ID == smpp.UnbindID {
				out.respond(0, h.Sequence, smpp.StatusOK, &smpp.UnbindResp{})
			}
			var m smpp.DeliverSM
			if h.ID != smpp.DeliverSMID || m.Decode(body) != nil {
				continue
			}
			tags, status := "", without
			for tag := range m.TLVs.All() {
				tags, status = tags+" "+tag.String(), with
			}
			id, _, _ := strings.Cut(m.ShortMessage, " ")
			e.mu.Lock()
			e.tags[id] = append(e.tags[id], tags)
			e.mu.Unlock()
			out.respond(10*time.Millisecond, h.Sequence, status, &smpp.DeliverSMResp{})
		}
	}()
	return e
}

// expect checks that n receipts came since the last call, each as the given deliver_sm.
func (e *pickyESME) expect(t *testing.T, n int, tags ...string) {
	t.Helper()
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.tags) != n {
		t.Errorf("%d receipts, want %d", len(e.tags), n)
	}
	for id, got := range e.tags {
		if !slices.Equal(got, tags) {
			t.Errorf("receipt %s came with the parameters %q, want %q", id, got, tags)
		}
	}
	clear(e.tags)
}

const (
	twoTags = " receipted_message_id message_state"
	allTags = twoTags + " network_error_code"
)

func TestOldBindThatNeedsReceiptParameters(t *testing.T) {
	t.Parallel()
	const stream, missing, ok = smpp.StatusInvOptParStream, smpp.StatusMissingOptParam, smpp.StatusOK
	for _, tt := range []struct {
		version       byte
		without, with smpp.Status
		first         []string // the deliver_sm of each of the first receipts
		later         string
	}{
		{0, stream, ok, []string{"", twoTags}, twoTags},
		{0x33, missing, ok, []string{"", twoTags}, twoTags},
		{0, stream, stream, []string{"", twoTags}, twoTags},
		{0x33, ok, stream, []string{""}, ""},
		{0x33, smpp.StatusXPAppn, ok, []string{""}, ""},
		{0x34, ok, stream, []string{allTags}, allTags},
	} {
		t.Run(fmt.Sprintf("%#x %v %v", tt.version, tt.without, tt.with), func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.queue("any", minWindow) // All of them are in flight before the first answer.
				e := r.receivePicky(tt.version, tt.without, tt.with)
				pass(5 * time.Second)
				e.expect(t, minWindow, tt.first...)
				r.queue("any", 3) // This also checks that the outbox was empty.
				pass(5 * time.Second)
				e.expect(t, 3, tt.later)
			})
		})
	}
}

// A collector that indexes the log refuses a line whose key has another type than usual.
func TestOldBindIsLoggedWithItsAddressAsText(t *testing.T) {
	t.Parallel()
	inRig(t, func(t *testing.T, r *rig) {
		var log strings.Builder
		pass(time.Second)
		r.node.Log = slog.New(slog.NewJSONHandler(&log, nil))
		r.receivePicky(0x33, smpp.StatusMissingOptParam, smpp.StatusOK)
		r.queue("any", 1)
		pass(5 * time.Second)
		want := fmt.Sprintf(`now gets them","system_id":"any","remote":%q}`, r.newestReceiver().RemoteAddr())
		if !strings.Contains(log.String(), want) {
			t.Errorf("the log lacks %s:\n%s", want, &log)
		}
	})
}

// A refused receipt returns to the bind that refused it, and the account's other binds keep
// their format.
func TestReceiptParametersArePerBind(t *testing.T) {
	t.Parallel()
	inRig(t, func(t *testing.T, r *rig) {
		plain := r.receivePicky(0x33, smpp.StatusOK, smpp.StatusInvOptParStream)
		one := r.receivePicky(0, smpp.StatusInvOptParStream, smpp.StatusOK)
		two := r.receivePicky(0, smpp.StatusInvOptParStream, smpp.StatusOK)
		pass(time.Second)
		for _, tags := range [][]string{{"", twoTags}, {twoTags}} {
			r.queue("any", 6)
			pass(5 * time.Second)
			plain.expect(t, 2, "")
			one.expect(t, 2, tags...)
			two.expect(t, 2, tags...)
		}
	})
}

// A receipt stays in the outbox if its bind closes right after the refusal. The next bind, on
// any node, gets it.
func TestRefusedReceiptOutlivesItsBind(t *testing.T) {
	t.Parallel()
	inRig(t, func(t *testing.T, r *rig) {
		r.queue("any", 1)
		conn, frames := r.bindReceiver("any", 0)
		h, _, err := frames.Next()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := conn.Write(smpp.Append(nil, smpp.StatusInvOptParStream, h.Sequence, &smpp.DeliverSMResp{})); err != nil {
			t.Fatal(err)
		}
		conn.Close()
		pass(time.Second)
		next := r.receivePicky(0, smpp.StatusInvOptParStream, smpp.StatusOK)
		pass(5 * time.Second)
		next.expect(t, 1, "", twoTags)
	})
}

// A refusal shows that a bind needs the parameters only if the bridge has left some out.
func TestOnlyAStrippedReceiptIsRepeatedWithParameters(t *testing.T) {
	for _, tt := range []struct {
		name  string
		entry store.Receipt
		tlvs  bool // the account's setting
		want  bool
	}{
		{"a receipt", failed(), true, true},
		{"a receipt of an account without parameters", failed(), false, false},
		{"an incoming message", store.Receipt{Incoming: true, Text: "hello"}, true, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.receivePicky(0x33, smpp.StatusInvOptParStream, smpp.StatusOK)
				to, m := r.newestReceiver(), newMailbox(r.Courier, "any")
				m.round = 1
				if !m.send(to, forms{receipt: receiptForm{text: true, tlvs: tt.tlvs}}, &pending{Receipt: tt.entry}) {
					t.Fatal("the bind has no room")
				}
				pass(time.Second)
				if m.takeResponses(); to.needsTLVs != tt.want {
					t.Errorf("the bind needs the parameters = %t, want %t", to.needsTLVs, tt.want)
				}
			})
		})
	}
}
