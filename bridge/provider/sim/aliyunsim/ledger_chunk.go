package aliyunsim

import (
	"encoding/binary"
	"slices"
)

// chunkSize is the number of records in a chunk. Records are allocated and dropped in whole
// chunks.
const chunkSize = 4096

// A chunk holds consecutive records of the ledger. The ledger is the simulator's list of sent
// messages. A load test creates a million records, so they are encoded compactly.
type chunk struct {
	// base is the time of the first record. The records store their times as differences, to
	// save space.
	base    int64
	encoded []byte
	offsets []uint32 // start of each record in the field "encoded"
	states  []State

	shared      []sharedFields
	sharedIndex map[sharedFields]int // index of each element of the slice "shared"
}

// sharedFields are the fields that have the same values in many records.
type sharedFields struct {
	account            *account
	template           *template
	api, sign, errCode string
	parts              uint8
}

func newChunk(base int64) *chunk {
	return &chunk{base: base, offsets: make([]uint32, 0, chunkSize), states: make([]State, 0, chunkSize),
		sharedIndex: map[sharedFields]int{}}
}

func (c *chunk) full() bool { return len(c.offsets) == chunkSize }

func (c *chunk) add(r *record) {
	fields := sharedFields{r.account, r.template, r.api, r.sign, r.errCode, r.parts}
	index, known := c.sharedIndex[fields]
	if !known {
		index = len(c.shared)
		c.shared, c.sharedIndex[fields] = append(c.shared, fields), index
	}
	c.offsets, c.states = append(c.offsets, uint32(len(c.encoded))), append(c.states, r.state)
	for _, n := range [...]int64{int64(index), r.at - c.base, r.due - r.at, r.listed - r.at, r.biz, r.prev, int64(r.phone)} {
		c.encoded = binary.AppendVarint(c.encoded, n)
	}
	for _, s := range [...]string{r.params, r.outID} {
		c.encoded = append(binary.AppendVarint(c.encoded, int64(len(s))), s...)
	}
	if c.full() {
		c.encoded = slices.Clone(c.encoded) // frees the unused capacity
	}
}

// record decodes the record at position i.
func (c *chunk) record(i int64) record {
	rest := c.encoded[c.offsets[i]:]
	number := func() int64 {
		n, size := binary.Varint(rest)
		rest = rest[size:]
		return n
	}
	text := func() string {
		size := number()
		s := string(rest[:size])
		rest = rest[size:]
		return s
	}
	f := &c.shared[number()]
	at := c.base + number()
	return record{
		at: at, due: at + number(), listed: at + number(), biz: number(), prev: number(), phone: phone(number()),
		params: text(), outID: text(), state: c.states[i],
		account: f.account, template: f.template, api: f.api, sign: f.sign, errCode: f.errCode, parts: f.parts,
	}
}
