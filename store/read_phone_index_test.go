package store

import (
	"fmt"
	"slices"
	"testing"
)

// SentTo lists the messages that were sent to a phone number, newest first. It omits failed
// messages. The test sends enough messages to occupy two blocks of the index that SentTo reads.
// The lookups must also work after a restart. Purging the old messages must free the older
// block.
func TestSentTo(t *testing.T) {
	h := newest(t)
	var calls []AttemptID
	for i := range 10 { // each API call goes to the same 1,000 phone numbers
		calls = append(calls, h.begin(h.accept(slices.Repeat([]Message{message(fmt.Sprint(i))}, 1000)...)...).ID)
	}
	reject := func(id AttemptID) { h.finish(Outcome{Attempt: id, Kind: OutcomeRejected, Ending: EndRejected}) }
	want := func(phone string, limit int, accounts string) {
		t.Helper()
		sent, err := h.SentTo(phone, limit)
		got := ""
		for _, s := range sent {
			got += s.Message.Account
		}
		if err != nil || got != accounts {
			t.Errorf("SentTo(%s, %d) returned messages of the accounts %q, error = %v; want %q", phone, limit, got, err, accounts)
		}
	}
	reject(calls[2])
	h.finish(Outcome{Attempt: calls[8], Kind: OutcomeRetry, DueAt: h.now})
	for range 2 {
		want("13800000000", 100, "97654310")
		want("13800000999", 5, "97654")
		want("13800001000", 100, "")
		want("1380000000", 100, "")
		h.restart()
	}
	before := len(h.view.phones)
	for _, id := range calls[:6] {
		reject(id)
	}
	h.now += 1000
	h.apply(&Purge{Before: h.now})
	want("13800000500", 100, "976")
	if after := len(h.view.phones); before != 2 || after != 1 {
		t.Errorf("%d blocks before the purge and %d after it, want 2 and 1", before, after)
	}
}

func TestSentToTakesClassAndSignatureFromTheAttempt(t *testing.T) {
	h := newest(t)
	joined := message("shop")
	joined.Class, joined.SignName = "", ""
	n := h.accept(joined)[0]
	member := BeginMember{Number: n, Revision: h.status(n).Revision, Phone: "13800000000", Charges: -1, Class: "promotion", SignName: "shop"}
	h.apply(&Begin{Detailed: true, Attempts: []BeginAttempt{{Route: "main", CallBy: h.now + 30_000, Charges: -1, Members: []BeginMember{member}}}})
	sent, err := h.SentTo(member.Phone, 1)
	if err != nil || len(sent) != 1 || sent[0].Message.Class != member.Class || sent[0].Message.SignName != member.SignName {
		t.Errorf("SentTo() = %+v, error = %v; want one message with the class %q and the signature %q", sent, err, member.Class, member.SignName)
	}
}

// BenchmarkPhoneIndex looks up unknown phone numbers in an index of 10,000,000 messages.
func BenchmarkPhoneIndex(b *testing.B) {
	var x phoneIndex
	for i := range 10_000_000 {
		x.add(phoneEntry{AttemptID(i), phoneHash(fmt.Sprint(13800000000 + i))})
	}
	blocks := 0
	for i := 0; b.Loop(); i++ {
		blocks += len(x.ranges(phoneHash(fmt.Sprint(13900000000 + i))))
	}
	b.ReportMetric(float64(blocks)/float64(b.N), "blocks/op")
}
