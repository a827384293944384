package cluster

import (
	"encoding/binary"
	"time"

	"smppbridge/store"
)

// A stamper assigns timestamps to commands. They never decrease, except after a store.Rewind.
type stamper struct {
	term *leaderTerm // term of the last command
	last int64
}

// stamp sets p's timestamp. It reads the store's clock only at the start of a term. Later in
// the term, a Rewind command may be in the log but not yet applied. The store's clock would
// then still show the wrong time.
func (s *stamper) stamp(p *proposal, st *store.Store, now time.Time) {
	if p.term != s.term {
		s.term, s.last = p.term, st.Clock()
	}
	s.last = max(s.last, now.UnixMilli())
	stamp(p.encoded, s.last)
	if store.Kind(p.encoded[stampAt-1]) == store.KindRewind {
		s.last = 0
	}
}

// stampAt is the offset of the time in an encoded command, after its format and its kind.
const stampAt = 2

// stamp writes the leader's time into an encoded command.
func stamp(encoded []byte, at int64) {
	binary.BigEndian.PutUint64(encoded[stampAt:], uint64(at))
}
