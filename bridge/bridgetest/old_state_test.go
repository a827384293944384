package bridgetest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state/statetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

// A listingAPI is a fake provider API. Its Sent method lists the SMS that were sent to a phone
// number, regardless of route and time.
type listingAPI struct {
	*api
	list func(phone string) ([]provider.SentSMS, error)
}

// Sent implements Sender.
func (a listingAPI) Sent(_ context.Context, _, phone string, _, _ time.Time) ([]provider.SentSMS, error) {
	return a.list(phone)
}

// startedOn returns an option that fills the store with count messages. The bridge starts two
// minutes later.
func startedOn(t *testing.T, count int, list func(string) ([]provider.SentSMS, error)) func(*bridge.Config) {
	var m store.Message
	inRig(t, func(t *testing.T, r *rig) {
		m, _, _ = r.state.Store.Lookup(r.bind("any", smpp.Transmitter).accepted("hello"))
	}, func(c *bridge.Config) { c.Paused = true })
	return func(c *bridge.Config) {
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

// At startup, the bridge checks whether its store was restored from an old copy. It does so by
// querying the provider's API. New messages never wait for this check. Previously stored
// messages wait until one query has returned or timed out.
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
					t.Errorf("states during the startup check: new one-time code = %v, new notice = %v, old message = %v; want sent, sent, accepted", c, n, old)
				}
				if code < 120_000 {
					t.Errorf("the first new message got number %d, want at least 120000 to avoid reusing a number", code)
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

// Some ESMEs submit national phone numbers with TON 1 (international). At startup, a node scans
// the stored messages to find such accounts. The command store.Skip leaves a gap in the
// sequence of message numbers. The scan must also read the messages before that gap.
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

// The real messages of an account can be older than its dry run.
func TestOldStateIsFoundDuringADryRun(t *testing.T) {
	started := startedOn(t, 1, func(string) ([]provider.SentSMS, error) {
		found := provider.Found{Known: true, Final: true, Ending: store.EndDelivered, Err: "000", DoneAt: time.Now()}
		return []provider.SentSMS{{OutID: "sms-1-7", Template: "SMS_2", Content: "hello", Found: found}}, nil
	})
	switched := func(c *bridge.Config) {
		node := c.Cluster.(*statetest.Cluster)
		cur := node.Store.Policy()
		doc := bytes.Replace(cur.Doc, []byte("system_id: any,"), []byte("system_id: any, dry_run: true,"), 1)
		if _, err := node.Apply(&store.PutPolicy{Base: cur.Version, Doc: doc}); err != nil {
			t.Error(err)
		}
	}
	inRig(t, func(t *testing.T, r *rig) {
		pass(0)
		r.jump(24, 10*time.Second)
		wantRecipients(t, r.api, 0)
		wantValue(t, "end of the message", r.status(1).Ending, store.EndDelivered)
	}, started, switched)
}

// TestOldStateSendsTheRest starts a bridge on an old copy of its store. Message 30 is still
// waiting in that copy, but the provider lists it as sent. Other waiting messages could have
// been sent too, so the bridge marks them all as uncertain. Later the bridge sends the messages
// that the provider does not list. In the other two cases, the listed SMS is not message 30, so
// the bridge must send as usual.
func TestOldStateSendsTheRest(t *testing.T) {
	for _, tt := range []struct {
		name, outID, content string
		soon, last           store.State // expected states of messages 1 and 30 after 4 minutes
	}{
		{"old state", "sms-1-7", "hello", store.StateUncertain, store.StateFinal},
		{"another cluster", "abc-1-7", "hello", store.StateSent, store.StateSent},
		{"another text", "sms-1-7", "bye", store.StateSent, store.StateSent},
	} {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				// Let the startup check finish first. The clock jump below would make the check
				// time out.
				pass(0)
				r.jump(24, 10*time.Second)
				if first, last := r.status(1).State, r.status(30).State; first != tt.soon || last != tt.last {
					t.Errorf("after 4 minutes: message 1 is %v and message 30 is %v, want %v and %v", first, last, tt.soon, tt.last)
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
