package simulation

import (
	"slices"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
)

func (t *traffic) anyReply(d *dice) *reply {
	account, token := t.anyAccount(d), t.newToken()
	return &reply{phone: t.anyPhone(d), text: "收到" + token, dest: destCode(account) + token, account: account}
}

// These replies end and resume an account's promotions.
const (
	optOutWord = "TD"
	optInWord  = "START"
)

// optOut lets a phone opt out, and perhaps in again, while promotions to it come and wait.
func (t *traffic) optOut(d *dice) {
	account, phone := t.anyAccount(d), t.newPhone(goodSuffix)
	promote := func(account int, c class, delay time.Duration) {
		m := t.plain(account, c, phone)
		if delay > 0 {
			m.sendAt = t.now().Truncate(sec) + delay
		}
		t.clients[account].submit(d, m)
	}
	promote(account, promotion, 4*sec)
	for _, word := range []string{optOutWord, optInWord} {
		r := &reply{phone: phone, text: word, dest: destCode(account) + t.newToken(), account: account}
		t.receive(d, r)
		time.Sleep(2 * sec)
		promote(account, promotion, 0)
		promote(t.anyAccount(d), pick(d, otp, notice, promotion), 0)
		time.Sleep(3 * sec)
		var taken bool
		if t.locked(func() { taken = r.taken != 0 }); !taken || !t.flowing.Load() {
			return
		}
	}
}

// receive passes a reply to the provider, which may push it with another one, and twice.
func (t *traffic) receive(d *dice, first *reply) {
	list := []*reply{first}
	if d.percent(40) {
		list = append(list, t.anyReply(d))
	}
	var together []aliyunsim.SmsUp
	for _, r := range list {
		t.locked(func() {
			r.offered = t.now()
			r.sent = time.Now().Truncate(time.Second)
			t.replies = append(t.replies, r)
		})
		together = append(together, aliyunsim.SmsUp{Phone: r.phone, Content: r.text, DestCode: r.dest})
	}
	pushed := must(t.providers.aliyun.Receive(together...))
	if d.percent(30) {
		time.Sleep(d.duration(0, 500*ms))
		must(t.providers.aliyun.Receive(pushed...))
	}
}

func (h *history) replyTo(dest string) *reply {
	if i := slices.IndexFunc(h.replies, func(r *reply) bool { return r.dest == dest }); i >= 0 {
		return h.replies[i]
	}
	return nil
}

// noteReply records the arrival of a reply at a client. The caller holds simulation.mu.
func (s *simulation) noteReply(d delivery, phone, dest, text string) {
	r := s.replyTo(dest)
	if r == nil || r.phone != bare(phone) || r.text != text {
		s.t.Errorf("at %v, account %d gets %q from %s to %s, which no phone has sent", d.at, d.account, text, phone, dest)
		return
	}
	r.deliveries = append(r.deliveries, d)
}
