package mesh

import (
	"bytes"
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/store"
)

// The helper "ended" reports whether the peer closes the connection within waitTimeout.
func ended(t *testing.T, c net.Conn) bool {
	t.Helper()
	_ = c.SetReadDeadline(time.Now().Add(waitTimeout))
	_, err := c.Read(make([]byte, 1))
	return err != nil && !isTimeout(err)
}

// Node n2 connects to n1 before n1 belongs to a cluster. Later, one of the nodes joins a
// cluster, and n1 rechecks the connection. The connection must be closed only if n1 and n2 are
// now in different clusters.
func TestOpenConnectionsAreRechecked(t *testing.T) {
	ours := Identity{"n1", "abc", 2, store.Lineage{1}}
	theirs := Identity{"n2", "abc", 2, store.Lineage{2}}
	tests := []struct {
		name   string
		hello  Identity // identity that n2 sends while n1 has no cluster
		learns func(l *port) error
		ends   bool
	}{
		{"n1 joins another cluster", theirs, func(l *port) error { l.recheck(); return nil }, true},
		{"n1 joins the same cluster", Identity{"n2", "abc", 2, store.Lineage{1}}, func(l *port) error { l.recheck(); return nil }, false},
		{"n2 joined another cluster", Identity{Node: "n2"}, func(l *port) error { return l.recheckNode(theirs) }, true},
		{"n3 joined another cluster", Identity{Node: "n2"}, func(l *port) error {
			_ = l.recheckNode(Identity{"n3", "abc", 2, store.Lineage{2}})
			return nil
		}, false},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			var self atomic.Pointer[Identity]
			self.Store(&Identity{Node: "n1"})
			var logs bytes.Buffer
			l := openPortOf(t, func() Identity { return *self.Load() }, &logs)
			out, err := openPort(t, test.hello).connect(streamMesh, l.Addr().String(), "n1", waitTimeout)
			if err != nil {
				t.Fatal(err)
			}
			in := <-l.mesh
			self.Store(&ours)
			err = test.learns(l)
			if test.ends != (strings.Contains(logs.String(), "each was recovered by itself")) {
				t.Errorf("log = %q, want a refusal if and only if the connection is closed", logs.String())
			}
			if test.ends {
				if !ended(t, out) {
					t.Error("the connection is still open")
				}
				return
			}
			if _, werr := in.Write([]byte("x")); werr != nil || err != nil {
				t.Errorf("write error = %v, recheck error = %v; want the connection to stay open", werr, err)
			}
		})
	}
}

// A peer with another program version may not understand our handshake. Such a peer answers in
// its own format. The error from sendHello must then say that the versions differ.
func TestAnotherVersionsAnswer(t *testing.T) {
	short := appendName(appendName([]byte{helloUnknown}, "n1"), "abc")
	_, err := sendHello(&duplex{Reader: bytes.NewReader(short)}, streamMesh, Identity{Node: "n2"}, "n1")
	if !errors.Is(err, ErrForeign) || !strings.Contains(err.Error(), "another version of the program") {
		t.Errorf("sendHello = %v, want ErrForeign that mentions the version", err)
	}
}
