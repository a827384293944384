package main

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"sync/atomic"

	"smppbridge/smpp"
)

// A textSet holds the encoded message texts of a load test. After newTexts returns, only
// the field "used" changes.
type textSet struct {
	messages []*message
	first    int64 // number of the run's first message
	random   bool
	seed     uint64
	noTLVs   bool
	codings  map[byte]int // number of texts by data_coding

	// These fields are used to check the addresses in receipts.
	source string
	prefix string
	phones uint64 // number of different destinations
	// used is greater than each submitted message number. It grows in steps, to be written rarely.
	used atomic.Int64
}

// newTexts encodes all texts of o. Messages are numbered consecutively, starting at the
// argument "first".
func newTexts(o messageOptions, first int64) (*textSet, error) {
	if err := checkPrefix(o.destPrefix); err != nil {
		return nil, err
	}
	t := &textSet{
		first: first, random: o.random, seed: o.seed, noTLVs: o.noTLVs, codings: make(map[byte]int),
		source: o.source, prefix: o.destPrefix, phones: 1,
	}
	for range phoneDigits - len(o.destPrefix) {
		t.phones *= 10
	}
	all := o.texts
	if len(all) == 0 {
		all = []string{o.text}
	}
	for i, text := range all {
		m, err := newMessage(&o, text)
		if err != nil && len(o.texts) > 0 {
			err = fmt.Errorf("text %d: %w", i+1, err)
		}
		if err != nil {
			return nil, err
		}
		t.messages = append(t.messages, m)
		t.codings[m.coding]++
	}
	return t, nil
}

// forMessage returns the encoded text for message number n. The same n always selects the same
// text, so a load test is repeatable.
func (t *textSet) forMessage(n int64) *message {
	if len(t.messages) == 1 {
		return t.messages[0]
	}
	return t.choose(uint64(n))
}

// choose picks one of several texts for message number n.
func (t *textSet) choose(n uint64) *message {
	if t.random {
		n = splitMix64(n ^ splitMix64(t.seed))
	}
	return t.messages[n%uint64(len(t.messages))]
}

// splitMix64 is the output function of the SplitMix64 generator. It maps consecutive numbers to
// pseudo-random numbers. It has no state, so all sessions can call it without a lock.
func splitMix64(x uint64) uint64 {
	x += 0x9E3779B97F4A7C15
	x = (x ^ x>>30) * 0xBF58476D1CE4E5B9
	x = (x ^ x>>27) * 0x94D049BB133111EB
	return x ^ x>>31
}

// maxPartCount returns the number of parts of the longest text.
func (t *textSet) maxPartCount() int {
	var most int
	for _, m := range t.messages {
		most = max(most, len(m.parts))
	}
	return most
}

// appendTo appends the submit_sm that p identifies, with sequence_number seq.
func (t *textSet) appendTo(b []byte, seq uint32, p submitKey) []byte {
	const step = 256
	for t.used.Load() <= p.number() {
		t.used.Add(step)
	}
	start := len(b)
	b = t.forMessage(p.number()).parts[p.part()].appendTo(b, seq, t.first+p.number())
	if p.isResubmit() && !t.noTLVs {
		b = markResubmit(b, start)
	}
	return b
}

// phoneOf returns the destination phone number of a submit_sm, without the digits of
// --dest-prefix.
func (t *textSet) phoneOf(p submitKey) uint64 { return uint64(t.first+p.number()) % t.phones }

// hasUsed reports whether this load test may have sent to a result of phoneIn.
func (t *textSet) hasUsed(phone uint64) bool {
	number := (phone + t.phones - uint64(t.first)%t.phones) % t.phones
	return number < uint64(t.used.Load())
}

// phoneIn returns the phone number in a receipt, without the digits of --dest-prefix. It
// returns false if the receipt's addresses cannot belong to this load test. A correct receipt
// has the addresses of its submit_sm, with source and destination swapped.
func (t *textSet) phoneIn(m *smpp.DeliverSM) (uint64, bool) {
	digits, ok := strings.CutPrefix(m.SourceAddr, t.prefix)
	if !ok || len(m.SourceAddr) != phoneDigits || m.SourceAddrTON != destTON || m.SourceAddrNPI != destNPI ||
		m.DestinationAddr != t.source || m.DestAddrTON != 0 || m.DestAddrNPI != 0 {
		return 0, false
	}
	var n uint64
	for i := range len(digits) {
		c := digits[i] - '0'
		if c > 9 {
			return 0, false
		}
		n = 10*n + uint64(c)
	}
	return n, true
}

// readTexts reads a file with one text per line, and skips empty lines. In a text, \n stands
// for a line feed and \\ for a backslash.
func readTexts(path string) ([]string, error) {
	file, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	escapes := strings.NewReplacer(`\\`, `\`, `\n`, "\n")
	var all []string
	for line := range strings.Lines(string(file)) {
		if line = strings.TrimRight(line, "\r\n"); line != "" {
			all = append(all, escapes.Replace(line))
		}
	}
	if len(all) == 0 {
		return nil, errors.New("no text in the file")
	}
	return all, nil
}
