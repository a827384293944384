package operationtest

import (
	"errors"
	"net/http"
	"os"
	"syscall"
	"testing"

	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

// A node with an unusable port or certificate fails at startup, before it can join a cluster.
func TestNodeThatCannotServeIsNeverJoined(t *testing.T) {
	t.Parallel()
	busy, err := Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer busy.Close()
	taken := busy.Addr().String()
	for _, tt := range []struct {
		name   string
		change func(*node.Options)
		want   error
	}{
		{"SMPP port", func(o *node.Options) { o.SMPP.Listen = taken }, syscall.EADDRINUSE},
		{"TLS port", func(o *node.Options) { o.SMPP.TLS.Listen = taken }, syscall.EADDRINUSE},
		{"callback port", func(o *node.Options) { o.Callback.Listen = taken }, syscall.EADDRINUSE},
		{"certificate", func(o *node.Options) { o.SMPP.TLS.CertFile += "x" }, os.ErrNotExist},
	} {
		secure, _ := WithTLS(t, t.TempDir())
		s := PrepareThree(t, secure, tt.change).Nodes[1]
		if r := MustReceive(t, s.StartLater(), "failed start: "+tt.name); !errors.Is(r.Err, tt.want) {
			t.Errorf("%s: start error = %v, want %v", tt.name, r.Err, tt.want)
		}
	}
}

func TestWaitingNodeHoldsItsPortAndRefusesConnections(t *testing.T) {
	t.Parallel()
	f := PrepareThree(t, func(o *node.Options) { o.SMPP.Listen = FreeAddr(t) })
	s := f.Nodes[1]
	started := s.StartLater()
	s.Eventually("the node has opened its cluster port", func() bool { code, _ := s.Ask(http.MethodGet, "/v1/cluster", ""); return code == http.StatusOK })
	if l, err := Listen("tcp", s.Opts.SMPP.Listen); err == nil {
		l.Close()
		t.Error("the test was able to listen on the SMPP port, which the node should have reserved")
	}
	if c, err := Dial("tcp", s.Opts.SMPP.Listen); err == nil {
		c.Close()
		t.Error("the node accepted an SMPP connection before it joined the cluster")
	}
	f.Nodes[0].Start()
	f.Nodes[0].Join(s)
	f.AwaitStart(s, started)
}
