package cluster

import (
	"encoding/binary"
	"time"

	"smppbridge/store"
)

// A stamper assigns timestamps to commands. The timestamps normally never decrease. The
// exception is a store.Rewind command, which sets the store's clock back.
type stamper struct {
	term *leaderTerm // term of the last command
	last int64
}

// stamp sets p's timestamp. It reads the store's clock only at the start of a term, and then
// relies on s.last. During the term, the store's clock could be too high, because the store may
// not have applied a recent Rewind yet.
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

// stampAt is the offset of the timestamp in an encoded command. A format byte and a kind byte
// come before it.
const stampAt = 2

// stamp writes the leader's time into an encoded command.
func stamp(encoded []byte, at int64) {
	binary.BigEndian.PutUint64(encoded[stampAt:], uint64(at))
}
