package bridge

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/statetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

// A listingAPI is a fake provider API. Its Sent method lists the SMS that were sent to a phone
// number, and ignores the other arguments.
type listingAPI struct {
	*api
	list func(phone string) ([]provider.SentSMS, error)
}

// Sent implements Sender.
func (a listingAPI) Sent(_ context.Context, _, phone string, _, _ time.Time) ([]provider.SentSMS, error) {
	return a.list(phone)
}

// startedOn returns an option that stores the given number of messages before the bridge
// starts. The bridge starts two minutes after they were accepted.
func startedOn(t *testing.T, count int, list func(string) ([]provider.SentSMS, error)) func(*Config) {
	var m store.Message
	inRig(t, func(t *testing.T, r *rig) {
		m, _, _ = r.state.Store.Lookup(r.bind("any", smpp.Transmitter).accepted("hello"))
	}, func(c *Config) { c.Paused = true })
	return func(c *Config) {
		accept := &store.Accept{Token: store.Token{Node: "n0", Incarnation: 1, Seq: 1}}
		for i := range count {
			m.Phone = fmt.Sprint(13700000000 + i)
			accept.Messages = append(accept.Messages, store.Submission{Message: m, Charges: -1})
		}
		for _, cmd := range []store.Command{&store.NodeUp{Node: "n0", Incarnation: 1}, accept} {
			if _, err := c.Cluster.(*statetest.Cluster).Apply(cmd); err != nil {
				t.Error(err)
			}
		}
		time.Sleep(2 * time.Minute)
		c.Sender = listingAPI{c.Sender.(*api), list}
	}
}

// At startup, the bridge queries the provider's API to detect whether its store was restored
// from an old copy. New messages never wait for this check. Messages that were stored before
// the start wait for one query, or for a short timeout if the API does not respond.
func TestRestartDelaysLittle(t *testing.T) {
	for _, tt := range []struct {
		name         string
		takes, waits time.Duration
		err          error
	}{
		{"answered", 200 * time.Millisecond, 200 * time.Millisecond, nil},
		{"no permission to query", 200 * time.Millisecond, 200 * time.Millisecond, errors.New("isp.RAM_PERMISSION_DENY")},
		{"queries not supported", 200 * time.Millisecond, 200 * time.Millisecond, provider.ErrCannotAsk},
		{"silent", 10 * time.Second, 4 * time.Second, errors.New("no answer")},
	} {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				pass(time.Millisecond)
				code := r.bind("otp", smpp.Transmitter).accepted("您的验证码是4711。")
				notice := r.bind("any", smpp.Transmitter).accepted("hello")
				pass(50 * time.Millisecond)
				if c, n, old := r.status(code).State, r.status(notice).State, r.status(1).State; c != store.StateSent || n != store.StateSent || old != store.StateAccepted {
					t.Errorf("states during the check: code = %v, notice = %v, backlog = %v; want sent, sent, accepted", c, n, old)
				}
				if code < 120_000 {
					t.Errorf("message number of the first new message = %d, want at least 120000 so that no earlier message number is reused", code)
				}
				pass(tt.waits)
				if got := r.status(1).State; got != store.StateSent {
					t.Errorf("state of the backlog after %v = %v, want sent", tt.waits, got)
				}
			}, startedOn(t, 1100, func(string) ([]provider.SentSMS, error) {
				time.Sleep(tt.takes)
				return nil, tt.err
			}))
		})
	}
}

// At startup, a node scans the stored messages to learn whether each account sends national
// numbers with TON 1 (international). The command store.Skip leaves a gap in the sequence of
// message numbers. The scan must also read the messages before that gap.
func TestMessagesBeforeASkipAreRead(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		f.putPolicy(tonPolicy("national"))
		pass(time.Second)
		f.at(1).bind("any", smpp.Transmitter).accepted("家x", number(onlyMainland))
		f.putPolicy(numbersPolicy)
		pass(61 * time.Second)
		if _, err := f.at(1).state.Commit(t.Context(), &store.Skip{}); err != nil {
			t.Fatal(err)
		}
		pass(time.Second)
		f.at(2).crash()
		f.at(2).start()
		pass(time.Second)
		f.at(2).bind("any", smpp.Transmitter).reaches(t, twoCountries, "mainland")
	})
}

// TestOldStateSendsTheRest starts a bridge on an old copy of its store. The bridge detects this
// because the provider lists a message as sent that is still waiting in the store. Other
// waiting messages could have been sent too, so the bridge marks them all as uncertain. Later
// it sends those that the provider does not list. If the listed SMS comes from another cluster
// or has another text, the bridge must send as usual.
func TestOldStateSendsTheRest(t *testing.T) {
	for _, tt := range []struct {
		name, outID, content string
		soon, last           store.State // expected states of messages 1 and 30 after 4 minutes; the provider lists an SMS only for the phone of message 30
	}{
		{"old state", "sms-1-7", "hello", store.StateUncertain, store.StateFinal},
		{"another cluster", "abc-1-7", "hello", store.StateSent, store.StateSent},
		{"another text", "sms-1-7", "bye", store.StateSent, store.StateSent},
	} {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				pass(0) // let the startup check finish before the clock jumps past its timeout
				r.jump(24, 10*time.Second)
				if first, last := r.status(1).State, r.status(30).State; first != tt.soon || last != tt.last {
					t.Errorf("states of messages 1 and 30 after 4 minutes = %v and %v, want %v and %v", first, last, tt.soon, tt.last)
				}
				r.jump(12, 10*time.Second)
				if st := r.status(1); st.State != store.StateSent || st.Tries != 1 {
					t.Errorf("after 6 minutes: State = %v, Tries = %d; want sent and 1", st.State, st.Tries)
				}
			}, startedOn(t, 30, func(phone string) ([]provider.SentSMS, error) {
				if phone != "13700000029" {
					return nil, nil
				}
				found := provider.Found{Known: true, Final: true, Ending: store.EndDelivered, Err: "000", DoneAt: time.Now()}
				return []provider.SentSMS{{OutID: tt.outID, Template: "SMS_2", Content: tt.content, Found: found}}, nil
			}))
		})
	}
}
