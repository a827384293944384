package bridgetest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"smppbridge/bridge/delivery"
	"smppbridge/bridge/operator"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// This file has the end of a scene of TestLawsOfReplies: the person writes numbered replies, and the
// clients come to collect. It follows the probes, so it changes nothing that the other laws judge.

var (
	writePattern = stepPattern{"write", "2 3 4", "a b c", "unsigned - - -", "reversed -"} // "reversed" is the order within the provider's batch
	// A client's habit concerns the first numbered reply that it sees. Only "busy" and "leaves" end by themselves.
	collectPattern = stepPattern{"collect", "takes busy busy leaves refuses refuses stuck silent", "two-binds - -"}
	handPattern    = stepPattern{"hand", "a b c"} // the operator passes on all that the list has
	expirePattern  = stepPattern{"expire"}
)

func generateTalk(rnd *rand.Rand) (steps replyScene) {
	steps = append(steps, writePattern.draw(rnd))
	patterns := []stepPattern{collectPattern, collectPattern, collectPattern, collectPattern, writePattern, handPattern, handPattern, expirePattern}
	for range 1 + rnd.IntN(3) {
		steps = append(steps, patterns[rnd.IntN(len(patterns))].draw(rnd))
	}
	return steps
}

func isTalk(step sceneStep) bool {
	return slices.Contains([]string{"write", "collect", "hand", "expire"}, step[0])
}

// A sceneTalk is what has become of the person's replies.
type sceneTalk struct {
	written         int
	visits          []*sceneVisit
	listed, expired int
	isForgotten     bool
	isHanded        bool // An operator chooses the order of what is passed on, so it is not judged.
}

// A sceneVisit is one stay of a client.
type sceneVisit struct {
	habit     string
	due       int // the person's replies that waited for the account
	first     string
	offers    int // of first
	taken     []string
	isOrdered bool // the replies have entered the outbox in the order of writing
}

// answer is the client's response to one of the person's replies.
func (v *sceneVisit) answer(text string) (status smpp.Status, responds bool) {
	if v.first == "" && strings.HasPrefix(text, "no.") { // Other texts can occur twice.
		v.first = text
	}
	if text == v.first && !slices.Contains(v.taken, text) {
		v.offers++
		switch {
		case v.habit == "refuses" && v.offers == 1:
			return 0x65, true
		case v.habit == "stuck", v.habit == "busy" && v.offers == 1:
			return 0x64, true
		case v.habit == "silent", v.habit == "leaves" && v.offers == 1:
			return 0, false
		}
	}
	v.taken = append(v.taken, text)
	return smpp.StatusOK, true
}

func overlooksReply(h *sceneHistory) bool {
	missing := h.talk.written - h.talk.listed - h.talk.expired
	for _, r := range h.replies {
		missing += len(r.owners)
	}
	for _, v := range h.talk.visits {
		missing -= len(v.taken)
	}
	return missing != 0 && !h.talk.isForgotten
}

func reordersReplies(h *sceneHistory) bool {
	return slices.ContainsFunc(h.talk.visits, func(v *sceneVisit) bool {
		var numbers []int
		for _, text := range v.taken {
			if n, err := strconv.Atoi(strings.TrimPrefix(text, "no.")); err == nil {
				numbers = append(numbers, n)
			}
		}
		return v.isOrdered && !slices.IsSorted(numbers)
	})
}

func holdsUpReplies(h *sceneHistory) bool {
	return slices.ContainsFunc(h.talk.visits, func(v *sceneVisit) bool { return len(v.taken) < v.due-1 })
}

// talk plays the steps for which isTalk is true.
func (s *stage) talk(scene replyScene) {
	talk := &s.history.talk
	for _, step := range scene {
		switch step[0] {
		case "forget":
			talk.isForgotten = true
		case "write":
			s.writeNumbered(step)
		case "collect":
			for _, account := range sceneAccounts {
				s.collect(account, step)
			}
		case "hand":
			talk.isHanded = true
			for _, r := range s.uncollected() {
				_ = s.Replies().PassOn(s.t.Context(), r, step.oneOf(sceneAccounts...)) // After a refusal, it must stay listed.
			}
		case "expire":
			s.do(sceneStep{"wait", "80h"})
			pass(10 * time.Second) // until the next purge
		}
	}
	s.newReplies() // The next scene must not take them for its own.
	talk.listed = len(s.uncollected())
	s.locked(func() { talk.expired = s.expired[s.phone] })
}

// noteReply counts the replies that the store reports as expired.
func (s *stage) noteReply(step store.ReplyStep) {
	if step.End == store.ReplyExpired {
		s.locked(func() { s.expired[provider.BareNumber(step.Phone)]++ })
	}
}

// uncollected returns the person's replies in the operator's list.
func (s *stage) uncollected() []delivery.Reply {
	list, err := s.Replies().Uncollected()
	s.check(err)
	return slices.DeleteFunc(list, func(r delivery.Reply) bool { return r.Phone != s.phone })
}

// writeNumbered forwards several replies in one batch. They were written a second apart, and have
// the signature of an account. Without one, they are usually held.
func (s *stage) writeNumbered(step sceneStep) {
	count, _ := strconv.Atoi(step.oneOf("2", "3", "4"))
	var signature string
	if !step.has("unsigned") {
		signature = s.site.signature(step.oneOf(sceneAccounts...))
	}
	var batch []provider.IncomingMessage
	for i := range count {
		s.history.talk.written++
		batch = append(batch, provider.IncomingMessage{
			Phone: s.phone, SignName: signature, Text: fmt.Sprint("no.", s.history.talk.written),
			SentAt: s.node.Now().Add(time.Duration(i-count) * time.Second),
		})
	}
	if step.has("reversed") {
		slices.Reverse(batch)
	}
	s.comes(batch...)
}

// collect binds an account's client, if the person's replies wait for it. It takes all other entries at once.
func (s *stage) collect(account string, step sceneStep) {
	waiting := slices.DeleteFunc(s.uncollected(), func(r delivery.Reply) bool { return r.Account != account })
	if len(waiting) == 0 || s.site.has(account+"-script") {
		return
	}
	v := &sceneVisit{
		habit: step.oneOf("takes", "busy", "leaves", "refuses", "stuck", "silent"), due: len(waiting), isOrdered: !s.history.talk.isHanded,
	}
	s.history.talk.visits = append(s.history.talk.visits, v)
	answer := func(id string) (smpp.Status, bool) {
		s.mu.Lock()
		defer s.mu.Unlock()
		if _, text, isOwn := strings.Cut(id, s.phone+":"); isOwn {
			return v.answer(text)
		}
		return smpp.StatusOK, true
	}
	stay := func(d time.Duration) {
		clients := []*listener{s.listen(account, answer)}
		if step.has("two-binds") {
			clients = append(clients, s.listen(account, answer))
		}
		pass(d)
		for _, client := range clients {
			client.conn.Close()
		}
		pass(time.Second / 2)
	}
	switch v.habit {
	case "leaves":
		stay(time.Second)
		stay(time.Second)
	case "stuck", "silent":
		stay(operator.ReplyTurn + time.Second)
	default:
		stay(2 * time.Second)
	}
}
