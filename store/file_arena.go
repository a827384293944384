package store

// An arena provides memory for the values that one database transaction writes. The bbolt
// database requires these values to stay valid until the commit. The next transaction then
// reuses the memory.
type arena struct {
	chunks [][]byte
	used   int // number of chunks in use
	free   []byte
}

const arenaChunk = 64 << 10

// empty returns a slice with length 0 and capacity n.
func (a *arena) empty(n int) []byte {
	if n > arenaChunk/4 {
		return make([]byte, 0, n)
	}
	if n > len(a.free) {
		if a.used == len(a.chunks) {
			a.chunks = append(a.chunks, make([]byte, arenaChunk))
		}
		a.free = a.chunks[a.used]
		a.used++
	}
	b := a.free[:0:n]
	a.free = a.free[n:]
	return b
}

// reset makes all memory available again. After an unusually large transaction, it also
// releases the extra chunks.
func (a *arena) reset() {
	const kept = 64
	if len(a.chunks) > kept {
		clear(a.chunks[kept:])
		a.chunks = a.chunks[:kept]
	}
	a.used, a.free = 0, nil
}
