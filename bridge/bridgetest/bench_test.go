package bridgetest

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"smppbridge/bridge"
	"smppbridge/bridge/httpapi"
	"smppbridge/bridge/state"
	"smppbridge/bridge/state/statetest"
	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
	"smppbridge/store"
)

// benchRig starts a bridge that accepts messages but sends none. It commits through the given cluster.
func benchRig(b *testing.B, cluster func(*statetest.Cluster) state.Cluster) *rig {
	st, err := store.Open(filepath.Join(b.TempDir(), "state"), store.Options{ClusterID: "sms", NoSync: true, MmapSize: 1 << 30})
	if err != nil {
		b.Fatal(err)
	}
	r := &rig{t: b, node: &statetest.Cluster{Store: st}, api: new(api), listener: smpptest.NewListener()}
	if _, err := r.node.Apply(&store.Raise{Version: store.Version}); err != nil {
		b.Fatal(err)
	}
	r.putPolicy(promisePolicy)
	if r.Bridge, err = bridge.New(bridge.Config{NodeID: "n1", Cluster: cluster(r.node), Store: st, Sender: r.api, Paused: true}); err != nil {
		b.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	srv := smpp.NewServer(smpp.Config{SystemID: "rig"}, r.Bridge)
	var running sync.WaitGroup
	running.Go(func() { _ = r.Run(ctx) })
	running.Go(func() { _ = srv.Serve(ctx, r.listener) })
	b.Cleanup(func() { cancel(); running.Wait(); st.Close() })
	if err := r.Announce(ctx); err != nil {
		b.Fatal(err)
	}
	return r
}

// BenchmarkHTTPSend measures how long the HTTP handler takes to accept a message. The time does
// not include the network, authentication or fsync.
func BenchmarkHTTPSend(b *testing.B) {
	h := bridge.NewHTTPHandler(benchRig(b, newForgetful).Bridge, httpapi.Config{Authenticate: func(*http.Request, []byte) (httpapi.Caller, error) {
		return httpapi.Caller{Account: "any"}, nil
	}})
	var refs atomic.Int64
	b.ReportAllocs()
	b.SetParallelism(100)
	b.ResetTimer()
	b.RunParallel(func(pb *testing.PB) {
		for req := httptest.NewRequest("POST", httpapi.PathSend, nil); pb.Next(); {
			req.Body = io.NopCloser(strings.NewReader(fmt.Sprintf(`{"phone":"13800138000","content":"您好","ref":"%d"}`, refs.Add(1))))
			w := httptest.NewRecorder()
			if h.ServeHTTP(w, req); w.Code != http.StatusOK {
				b.Errorf("HTTP status = %d, want 200", w.Code)
			}
		}
	})
}

// BenchmarkSubmit measures the path from submit_sm to submit_sm_resp. One session submits as
// fast as its window allows. The store does not fsync.
func BenchmarkSubmit(b *testing.B) { benchSubmit(b, "any", submitSM("您好"), smpp.StatusOK) }

// BenchmarkRefusedSubmit is like BenchmarkSubmit, for a flood of refusals. It does not store them.
func BenchmarkRefusedSubmit(b *testing.B) {
	badNumber := submitSM("您好")
	badNumber.DestinationAddr = "123"
	b.Run("number", func(b *testing.B) { benchSubmit(b, "any", badNumber, smpp.StatusInvDstAdr) })
	b.Run("text", func(b *testing.B) { benchSubmit(b, "otp", submitSM("您好"), smpp.StatusInvDftMsgID) })
	b.Run("value", func(b *testing.B) { benchSubmit(b, "otp", submitSM("您的验证码是1。"), smpp.StatusInvDftMsgID) })
}

func benchSubmit(b *testing.B, account string, m *smpp.SubmitSM, want smpp.Status) {
	r := benchRig(b, newForgetful)
	e := r.bind(account, smpp.Transmitter)
	pdu := smpp.Append(nil, smpp.StatusOK, 7, m)
	b.ReportAllocs()
	b.ResetTimer()
	go func() {
		for range b.N {
			if _, err := e.Conn().Write(pdu); err != nil {
				return
			}
		}
	}()
	frames := smpp.NewReader(e.Conn(), smpp.MaxPDU)
	for answered := 0; answered < b.N; {
		h, _, err := frames.Next()
		if err != nil {
			b.Fatal(err)
		}
		if h.ID == smpp.SubmitSMRespID && h.Status == want {
			answered++
		}
	}
}

// forgetful is a statetest.Cluster that applies commands without keeping a list of them.
type forgetful struct{ *statetest.Cluster }

func newForgetful(c *statetest.Cluster) state.Cluster { return forgetful{c} }

// Propose implements Cluster.
func (n forgetful) Propose(_ context.Context, cmd store.Command) (store.Result, error) {
	return n.Apply(cmd)
}
