package store

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"
)

// TestOctets encodes this many random values of each type.
const samples = 400

// A format describes how to generate, encode and decode values of one type.
type format struct {
	name   string
	random func(*rand.Rand) any // returns a pointer
	encode func(any) []byte
	// The second argument of decode is the value that was encoded. It supplies the fields that
	// the encoding omits.
	decode func([]byte, any) (any, error)
}

// recordOf builds a format from a record's encode and decode functions.
func recordOf[T any](name string, fix func(*rand.Rand, *T), encode func([]byte, *T) []byte, decode func([]byte, *T) (T, error)) format {
	return format{
		name: name,
		random: func(rnd *rand.Rand) any {
			v := new(T)
			if fix != nil {
				fix(rnd, v)
			} else {
				fill(rnd, reflect.ValueOf(v).Elem())
			}
			return v
		},
		encode: func(v any) []byte { return encode(nil, v.(*T)) },
		decode: func(b []byte, v any) (any, error) {
			got, err := decode(b, v.(*T))
			return &got, err
		},
	}
}

// formats returns a format for every type of command, result and stored record.
func formats() []format {
	var all []format
	for _, c := range allCommands() {
		all = append(all, format{
			name: fmt.Sprintf("%T", c),
			random: func(rnd *rand.Rand) any {
				return randomCommand(rnd, newCommand[c.kind()]())
			},
			encode: func(v any) []byte { return Encode(t0, v.(Command)) },
			decode: func(b []byte, _ any) (any, error) { _, c, err := Decode(b); return c, err },
		})
	}
	for _, r := range allResults() {
		all = append(all, format{
			name:   fmt.Sprintf("%T", r),
			random: func(rnd *rand.Rand) any { return randomResult(rnd, r) },
			encode: func(v any) []byte { return EncodeResult(v.(Result)) },
			decode: func(b []byte, _ any) (any, error) { return DecodeResult(b) },
		})
	}
	return append(append(all, messageFormats()...), otherFormats()...)
}

// messageFormats lists the records that belong to messages.
func messageFormats() []format {
	return []format{
		recordOf("message", nil, appendMessage, func(b []byte, _ *Message) (Message, error) { return decodeMessage(b) }),
		recordOf("status", randomStatus, appendStatus, func(b []byte, _ *Status) (Status, error) { return decodeStatus(b) }),
		recordOf("attempt", randomAttempt, func(b []byte, a *attemptRecord) []byte { return a.encode(b) },
			func(b []byte, _ *attemptRecord) (attemptRecord, error) { return decodeAttempt(b) }),
		recordOf("outbox entry", randomReceipt, appendReceipt,
			func(b []byte, r *Receipt) (Receipt, error) { return decodeReceipt(r.Account, r.Seq, b) }),
		recordOf("outbox entry by phone", randomReply, appendReceipt,
			func(b []byte, r *Receipt) (Receipt, error) { return decodeReceipt(r.Account, r.Seq, b) }),
		recordOf("orphan", nil, func(b []byte, r *DeliveryReport) []byte { return appendOrphan(b, r, t0) },
			func(b []byte, _ *DeliveryReport) (DeliveryReport, error) {
				r, at, err := decodeOrphan(b)
				if at != t0 {
					return r, fmt.Errorf("the unmatched report has arrival time %d, want %d", at, t0)
				}
				return r, err
			}),
	}
}

// otherFormats lists the records of accounts, nodes and the cluster.
func otherFormats() []format {
	return []format{
		recordOf("policy", nil, appendPolicy, func(b []byte, p *Policy) (Policy, error) { return decodePolicy(p.Version, b) }),
		recordOf("bind", nil, appendBind, func(b []byte, _ *Bind) (Bind, error) { return decodeBind(b) }),
		recordOf("meter", randomMeter, func(b []byte, m *meter) []byte { return m.encode(b) },
			func(b []byte, m *meter) (meter, error) {
				got, err := decodeMeter(m.key, b)
				return *got, err
			}),
		recordOf("meta", randomMeta, func(b []byte, m *meta) []byte { return m.encode(b) },
			func(b []byte, _ *meta) (meta, error) { return decodeMeta(b) }),
		recordOf("day", func(rnd *rand.Rand, c *DayCount) {
			fill(rnd, reflect.ValueOf(c).Elem())
			c.Day = "20260301"
		}, func(b []byte, c *DayCount) []byte { return c.encode(b) },
			func(b []byte, c *DayCount) (DayCount, error) {
				return decodeDay((&dayCount{DayCount: *c}).fileKey(), b)
			}),
	}
}

func randomStatus(rnd *rand.Rand, s *Status) {
	fill(rnd, reflect.ValueOf(s).Elem())
	s.State, s.Action = State(1+rnd.IntN(stateCount-1)), Action(rnd.IntN(actionCount))
}

func randomAttempt(rnd *rand.Rand, a *attemptRecord) {
	var c BeginAttempt
	fill(rnd, reflect.ValueOf(&c).Elem())
	*a = attemptRecord{epoch: rnd.Uint64() >> rnd.IntN(64), begun: c.CallBy, route: c.Route, template: c.Template, members: []memberRecord{}}
	if rnd.IntN(2) == 0 {
		a.bizID = fmt.Sprint(rnd.Uint64())
	}
	for _, m := range c.Members {
		r := memberRecord{number: m.Number, phone: m.Phone, segments: m.Segments, sends: uint64(rnd.IntN(3))}
		if r.sends > 0 {
			r.firstSend = rnd.Uint64()
		}
		a.members = append(a.members, r)
	}
}

func randomReceipt(rnd *rand.Rand, r *Receipt) {
	fill(rnd, reflect.ValueOf(r).Elem())
	if r.Incoming {
		*r = Receipt{
			Seq: r.Seq, Account: r.Account, Incoming: true, Text: r.Text, Source: r.Source, Dest: r.Dest,
			ReplyState: r.ServiceType, AcceptedAt: r.AcceptedAt, QueuedAt: r.QueuedAt,
		}
	} else {
		r.Text = ""
	}
}

func randomReply(rnd *rand.Rand, r *Receipt) {
	for !r.Incoming {
		randomReceipt(rnd, r)
	}
	r.ByPhone = true
	fill(rnd, reflect.ValueOf(&r.RefusedBy).Elem())
}

func randomMeter(rnd *rand.Rand, m *meter) {
	*m = meter{key: "key", rules: make([]ruleState, rnd.IntN(4))}
	for i := range m.rules {
		x := &m.rules[i]
		switch x.kind = RuleKind(1 + rnd.IntN(4)); x.kind {
		case RuleBucket:
			x.bucket = bucket{at: rnd.Int64N(maxTime), period: rnd.Int64N(maxPeriod), level: rnd.Uint64()}
		case RuleLevel:
			x.level = rnd.Uint64() >> rnd.IntN(64)
		default:
			x.rule = Rule{Period: rnd.Int64N(maxPeriod), Offset: rnd.Int64N(2*maxPeriod) - maxPeriod}
			x.counts = make([]spent, rnd.IntN(4))
			for j := range x.counts {
				x.counts[j] = spent{at: rnd.Int64() - 1<<62, amount: rnd.Uint32()}
			}
		}
	}
}

func randomMeta(rnd *rand.Rand, m *meta) {
	m.clock = rnd.Int64N(maxTime)
	for _, f := range m.fields() {
		*f = rnd.Uint64() >> rnd.IntN(64)
	}
	for i := range m.lineage {
		m.lineage[i] = byte(rnd.Uint32())
	}
}

// TestOctets encodes many random values of every type and decodes them again. It also compares
// a hash of the encoded bytes with octets.golden. A changed line in that file means that a
// format has changed. To see which bytes differ, use commands.golden, results.golden and
// records.golden.
func TestOctets(t *testing.T) {
	var lines []string
	for _, f := range formats() {
		rnd, sum := rand.New(rand.NewPCG(7, 7)), sha256.New()
		for range samples {
			want := f.random(rnd)
			b := f.encode(want)
			fmt.Fprintf(sum, "%x\n", b)
			if got, err := f.decode(b, want); err != nil || !reflect.DeepEqual(got, want) {
				t.Fatalf("decode %s: error = %v\n got %+v\nwant %+v", f.name, err, got, want)
			}
		}
		lines = append(lines, fmt.Sprintf("%s %x", f.name, sum.Sum(nil)[:16]))
	}
	golden(t, "octets.golden", lines)
}
