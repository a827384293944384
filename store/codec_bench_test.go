package store

import (
	"math/rand/v2"
	"testing"
)

// BenchmarkCodec encodes and decodes random values of every type. The values are small, so the
// results show the fixed cost of each operation.
func BenchmarkCodec(b *testing.B) {
	for _, f := range formats() {
		const n = 64
		rnd := rand.New(rand.NewPCG(8, 8))
		values, octets := make([]any, n), make([][]byte, n)
		for i := range values {
			values[i] = f.random(rnd)
			octets[i] = f.encode(values[i])
		}
		b.Run(f.name+"/write", func(b *testing.B) {
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				f.encode(values[i%n])
			}
		})
		b.Run(f.name+"/read", func(b *testing.B) {
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				if _, err := f.decode(octets[i%n], values[i%n]); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// BenchmarkCodecLife encodes and decodes the commands and results for sending 100 messages.
func BenchmarkCodecLife(b *testing.B) {
	const n = 100
	begin, finish, report, begun := &Begin{}, &Finish{brief: true}, &Report{}, &BeginResult{}
	for i := range n {
		m := benchMessage(i)
		begin.Charges = append(begin.Charges, []Charge{{Key: PhoneKeyPrefix + m.Phone, Amount: 1, Rules: []Rule{
			{Kind: RuleWindow, Limit: 1, Period: 60_000, Offset: utc8, Guard: 1000}, {Kind: RuleRolling, Limit: 10, Period: 86_400_000, Guard: 1000},
		}}})
		begin.Attempts = append(begin.Attempts, BeginAttempt{
			Route: "main", Template: m.TemplateCode, CallBy: t0, Charges: -1,
			Members: []BeginMember{{Number: Number(i), Revision: 1, Phone: m.Phone, Segments: 1, Charges: i}},
		})
		id := AttemptID(1000 + i)
		finish.Outcomes = append(finish.Outcomes, Outcome{Attempt: id, Kind: OutcomeAccepted, BizID: "123456789012345678^0", DueAt: t0})
		report.Reports = append(report.Reports, DeliveryReport{
			Number: Number(1000 + i), Attempt: id, Ending: EndDelivered, Err: "000", Code: "DELIVERED", DoneAt: t0,
		})
		begun.Attempts = append(begun.Attempts, BegunAttempt{ID: id, OutID: "a1b2c3-1-1234", Members: []BegunMember{{Granted: true, Limit: -1}}, Limit: -1})
	}
	for name, c := range map[string]Command{"Begin": begin, "Finish": finish, "Report": report} {
		octets := Encode(t0, c)
		b.Run(name+"/write", func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				Encode(t0, c)
			}
		})
		b.Run(name+"/read", func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if _, _, err := Decode(octets); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
	octets := EncodeResult(begun)
	b.Run("BeginResult/write", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			EncodeResult(begun)
		}
	})
	b.Run("BeginResult/read", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			if _, err := DecodeResult(octets); err != nil {
				b.Fatal(err)
			}
		}
	})
}

// BenchmarkViewMessage measures viewMessage, which Apply uses to validate an encoded message.
func BenchmarkViewMessage(b *testing.B) {
	m := benchMessage(1)
	raw := appendMessage(nil, &m)
	b.ReportAllocs()
	for b.Loop() {
		if _, err := viewMessage(raw); err != nil {
			b.Fatal(err)
		}
	}
}
