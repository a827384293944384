package bridgetest

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge/delivery"
	"smppbridge/bridge/operator"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// A replyReader is an account's client. It is always busy for the text "stuck", and once for "1".
type replyReader struct {
	mu      sync.Mutex
	wasBusy map[string]bool     // by phone
	taken   map[string][]string // by phone
}

func newReplyReader() *replyReader {
	return &replyReader{wasBusy: map[string]bool{}, taken: map[string][]string{}}
}

func (c *replyReader) answer(id string) (smpp.Status, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	phone, text, _ := strings.Cut(id, ":")
	if text == "stuck" || text == "1" && !c.wasBusy[phone] {
		c.wasBusy[phone] = true
		return 0x64, true
	}
	c.taken[phone] = append(c.taken[phone], text)
	return smpp.StatusOK, true
}

func (c *replyReader) takenFrom(phone string) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return strings.Join(c.taken[phone], " ")
}

func TestRepliesKeepTheirOrderInACluster(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		f.putPolicy(incomingPolicy)
		pass(time.Second)
		client := newReplyReader()
		leaving := f.at(1).listen("bank", client.answer)
		defer f.at(2).listen("bank", client.answer).conn.Close()
		defer f.at(3).listen("bank", client.answer).conn.Close()
		pass(time.Second)
		phone := func(i int) string { return fmt.Sprint(13900139000 + i) }
		for node, text := range []string{"1", "2", "3"} {
			for i := range 20 {
				f.at(node + 1).comes(up(text, func(m *provider.IncomingMessage) { m.Phone = phone(i) }))
			}
		}
		pass(time.Second / 2)
		leaving.conn.Close()
		pass(5 * time.Second)
		for i := range 20 {
			wantValue(t, "the replies of "+phone(i), client.takenFrom(phone(i)), "1 2 3")
		}
	})
}

func TestClientWithShortBindsGetsPastAStuckReply(t *testing.T) {
	inIncomingRig(t, func(t *testing.T, r *rig) {
		r.comes(up("stuck"), up("next"))
		client := newReplyReader()
		for _, want := range []string{"", "", "next"} {
			bind := r.listen("bank", client.answer)
			pass(4 * time.Second)
			bind.conn.Close()
			pass(20 * time.Second)
			wantValue(t, "taken replies", client.takenFrom(upPhone), want)
		}
	})
}

func TestLateReplyIsTakenFromABoundClient(t *testing.T) {
	for name, responds := range map[string]bool{"busy": true, "silent": false} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.putPolicy(incomingPolicy)
				pass(time.Second)
				former := r.listen("bank", func(string) (smpp.Status, bool) { return 0x64, responds })
				defer former.conn.Close()
				offers := func() int {
					former.mu.Lock()
					defer former.mu.Unlock()
					return len(former.got)
				}
				r.comes(up("hi"))
				pass(time.Second)
				reply, err := r.Replies().Reply(1)
				wantValue(t, "error", err, nil)
				wantValue(t, "a new reply", r.Replies().PassOn(t.Context(), reply, "deep"), delivery.ErrReceiverBound)

				r.jump(1, operator.SlowOutbox)
				wantValue(t, "it is untaken", r.Replies().IsUntaken(reply), true)
				wantValue(t, "a late reply", r.Replies().PassOn(t.Context(), reply, "deep"), nil)
				before := offers()
				pass(40 * time.Second)
				wantValue(t, "the former client is offered it again", offers() > before, false)
				wantValue(t, "it has moved", store.OutboxReplies(r.state.Store, "deep") == 1, true)
			})
		})
	}
}

func TestUncollectedRepliesAreCountedFor72Hours(t *testing.T) {
	inIncomingRig(t, func(t *testing.T, r *rig) {
		want := func(when, counts string) {
			t.Helper()
			pass(20 * time.Second)
			got := fmt.Sprintf("%v late, %v held, %v expired", r.metric("account_replies_late", "account=bank"),
				r.metric("incoming_held"), r.metric("incoming_deliveries_total", "result=expired"))
			wantValue(t, "replies "+when, got, counts)
		}
		r.comes(up("refused"), up("waits"))
		want("at first", "0 late, 0 held, 0 expired")
		r.jump(1, time.Hour)
		want("after an hour", "2 late, 0 held, 0 expired")
		e := r.bind("bank", smpp.Receiver)
		e.hears(0x65)
		e.incoming()
		e.Close()
		r.jump(1, 70*time.Hour)
		want("after 71 hours", "1 late, 1 held, 0 expired")
		r.jump(1, time.Hour)
		want("after 72 hours", "0 late, 0 held, 2 expired")
	})
}
