package upstream

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// forgetConnection makes the SMSC ignore everything on the current connection. New ones work.
func (c *centre) forgetConnection() {
	forgotten := c.last()
	c.does(func(w *wire, _ smpp.Header, _ smpp.PDU) bool { return w == forgotten })
}

func (r *rig) wantAnswer(text string, kind store.OutcomeKind, code string) {
	r.t.Helper()
	if a := r.submit("o", text); a.Kind != kind || a.Code != code {
		r.t.Fatalf("answer = %+v, want kind %v and code %s", a, kind, code)
	}
	pass(0)
}

func (r *rig) wantTraffic(submits, enquiries, connections int) {
	r.t.Helper()
	got := [...]int{r.centre.count(smpp.SubmitSMID), r.centre.count(smpp.EnquireLinkID), r.centre.connections()}
	if want := [...]int{submits, enquiries, connections}; got != want {
		r.t.Fatalf("submit_sm, enquire_link and connections = %v, want %v", got, want)
	}
}

func TestForgottenConnectionGetsNoFurtherMessage(t *testing.T) {
	for _, tt := range []struct {
		name      string
		text      string
		idle      time.Duration
		keepalive time.Duration
	}{
		{"one part", testText, time.Second, 30 * time.Second},
		{"several parts", strings.Repeat(testText, 40), time.Second, 30 * time.Second},
		{"the keepalive is due during the probe", testText, 25 * time.Second, 30 * time.Second},
		{"a rare keepalive", testText, time.Second, 10 * time.Minute},
	} {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				pass(tt.idle)
				r.centre.forgetConnection()
				r.wantAnswer(tt.text, store.OutcomeUncertain, codeTimeout)
				r.wantTraffic(1, 1, 1)

				r.wantAnswer(testText, store.OutcomeRetry, codeNotBound)
				pass(34 * time.Second)
				r.wantAnswer(testText, store.OutcomeRetry, codeNotBound)
				r.wantTraffic(1, 1, 1)

				pass(2 * time.Second)
				r.wantAnswer(testText, store.OutcomeAccepted, codeOK)
				r.wantTraffic(2, 1, 2)
			}, func(r *Route) { r.SMPP.EnquireLink = configs.Duration(tt.keepalive) })
		})
	}
}

func TestLaterTimeoutsDoNotProlongAProbe(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		pass(time.Second)
		r.centre.forgetConnection()
		time.AfterFunc(r.route.Timeout-time.Millisecond, func() { r.submit("later", testText) })
		r.wantAnswer(testText, store.OutcomeUncertain, codeTimeout)
		pass(36 * time.Second)
		r.wantTraffic(2, 1, 2)
	})
}

func TestProbeOutlastsAnEarlierKeepalive(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		pass(time.Second)
		r.centre.forgetConnection()
		pass(30 * time.Second)
		r.wantAnswer(testText, store.OutcomeUncertain, codeTimeout)
		pass(34 * time.Second)
		r.wantTraffic(1, 2, 1)
		pass(2 * time.Second)
		r.wantTraffic(1, 2, 2)
	})
}

func TestReconnectEndsWithTheProbe(t *testing.T) {
	for _, tt := range []struct {
		name     string
		after20s func(*rig)
		want     time.Duration
		next     string // the code of the next call
	}{
		{"the SMSC thaws", func(r *rig) { r.centre.last().send(smpp.StatusOK, 99, new(smpp.EnquireLinkResp)) }, 20 * time.Second, codeTimeout},
		{"a new bind succeeds", func(*rig) {}, probeTimeout, codeOK},
		{"a new bind fails", func(r *rig) { r.centre.set(func(c *centre) { c.refuse = errors.New("refused") }) }, probeTimeout, codeUnreachable},
	} {
		inRig(t, func(t *testing.T, r *rig) {
			pass(time.Second)
			r.centre.forgetConnection()
			r.wantAnswer(testText, store.OutcomeUncertain, codeTimeout)
			a := r.submit("o", testText)
			if a.Reconnector == nil {
				t.Fatalf("%s: answer = %+v, want a Reconnector", tt.name, a)
			}
			began := time.Now()
			time.AfterFunc(20*time.Second, func() { tt.after20s(r) })
			short, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			if _, ok := a.Reconnector.Reconnect(short); ok {
				t.Errorf("%s: Reconnect succeeded during the probe", tt.name)
			}
			_, ok := a.Reconnector.Reconnect(t.Context())
			if took := time.Since(began); !ok || took < tt.want || took > tt.want+2*time.Second {
				t.Errorf("%s: Reconnect = %t after %v, want true soon after %v", tt.name, ok, took, tt.want)
			}
			if got, want := a.Reconnector.(probe).Responded(), tt.want < probeTimeout; got != want {
				t.Errorf("%s: Responded = %t, want %t", tt.name, got, want)
			}
			if next := r.submit("o", testText); next.Code != tt.next {
				t.Errorf("%s: the next call ends with %s, want %s", tt.name, next.Code, tt.next)
			}
		})
	}
}

func TestAnyPDUEndsAProbe(t *testing.T) {
	for _, pdu := range []smpp.PDU{new(smpp.EnquireLinkResp), new(smpp.SubmitSMResp), new(smpp.EnquireLink), new(smpp.GenericNack)} {
		inRig(t, func(t *testing.T, r *rig) {
			pass(time.Second)
			r.centre.forgetConnection()
			r.wantAnswer(testText, store.OutcomeUncertain, codeTimeout)
			pass(30 * time.Second)

			r.centre.does(nil)
			r.centre.last().send(smpp.StatusOK, 99, pdu)
			pass(0)
			r.wantAnswer(testText, store.OutcomeAccepted, codeOK)
			pass(20 * time.Second)
			r.wantTraffic(2, 1, 1)
		})
	}
}

func TestTimeoutOnALiveConnectionStartsNoProbe(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		pass(time.Second)
		r.centre.answersSubmits(func(n int) (smpp.Status, string, bool) { return smpp.StatusOK, "7", n > 1 })
		time.AfterFunc(time.Second, func() { r.submit("answered", testText) })
		r.wantAnswer(testText, store.OutcomeUncertain, codeTimeout)
		r.wantAnswer(testText, store.OutcomeAccepted, codeOK)
		r.wantTraffic(3, 0, 1)
	})
}

// ESME_RINVBNDSTS can mean a lost bind, or only an invalid number. The enquire_link tells them apart.
func TestInvalidBindStatusLeadsToEnquireLink(t *testing.T) {
	for enquiry, connections := range map[smpp.Status]int{smpp.StatusOK: 1, smpp.StatusInvBndSts: 2} {
		inRig(t, func(t *testing.T, r *rig) {
			r.centre.does(func(w *wire, h smpp.Header, _ smpp.PDU) bool {
				switch h.ID {
				case smpp.SubmitSMID:
					w.send(smpp.StatusInvBndSts, h.Sequence, new(smpp.SubmitSMResp))
				case smpp.EnquireLinkID:
					w.send(enquiry, h.Sequence, new(smpp.EnquireLinkResp))
				default:
					return false
				}
				return true
			})
			for range 5 {
				r.submit("o", testText)
				pass(9 * time.Second)
			}
			r.wantTraffic(5, 1, connections)
		})
	}
}
