package bridgetest

import (
	"hash/fnv"
	"time"

	"smppbridge/store"
)

// These constants are copied from the package "delivery". Most of them belong to the protocol
// between nodes. That protocol must not change between releases.
const (
	askInFlight    = "inflight"
	askWritten     = "written"
	questionOctets = 24 // bytes per item of an askWritten request
	answerOctets   = 9  // bytes per item of an askWritten response

	mailboxLooks = 200 * time.Millisecond // maximum interval between two checks for receipts to deliver
)

// deliveredBy returns the node that delivers the receipt of message n. The node is chosen by
// rendezvous hashing among the nodes with a receiver or transceiver bind.
func deliveredBy(binds []store.Bind, n store.Number) (best string) {
	var most uint64
	for _, b := range binds {
		if !b.Receives {
			continue
		}
		h := fnv.New64a()
		h.Write([]byte(b.Node))
		x := h.Sum64() + uint64(n)*0x9e3779b97f4a7c15
		x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
		x = (x ^ x>>27) * 0x94d049bb133111eb
		if x ^= x >> 31; best == "" || x > most {
			best, most = b.Node, x
		}
	}
	return best
}
