package cluster_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
)

// shortTimeout is the timeout for requests that should get no answer.
const shortTimeout = 300 * time.Millisecond

func TestNodesAskEachOther(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := clustertest.New(t, 3, nil)
		for i := range 3 {
			c.Node(i).Answer("echo", func(_ context.Context, from string, request []byte) ([]byte, error) {
				return fmt.Appendf(nil, "n%d heard %q of %s", i+1, request, from), nil
			})
			c.Node(i).Answer("refuse", func(context.Context, string, []byte) ([]byte, error) {
				return nil, errors.New("no such thing")
			})
			c.Node(i).Answer("large", func(_ context.Context, _ string, request []byte) ([]byte, error) {
				return append(request, 0), nil
			})
		}
		ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
		defer cancel()
		ask := func(i, j int, subject, request string) (string, error) {
			got, err := c.Node(i).Ask(ctx, fmt.Sprint("n", j+1), subject, []byte(request))
			return string(got), err
		}
		for i := range 3 {
			for j := range 3 {
				want := fmt.Sprintf("n%d heard %q of n%d", j+1, "hello", i+1)
				if got, err := ask(i, j, "echo", "hello"); got != want || err != nil {
					t.Errorf("request from n%d to n%d: answer = %q, error = %v; want %q", i+1, j+1, got, err, want)
				}
				if _, err := ask(i, j, "refuse", ""); err == nil || !strings.Contains(err.Error(), "no such thing") {
					t.Errorf("request from n%d to n%d: error = %v, want the handler's error", i+1, j+1, err)
				}
				if _, err := ask(i, j, "nothing", ""); err == nil {
					t.Errorf("request from n%d to n%d with an unknown subject succeeded", i+1, j+1)
				}
			}
		}
		if got, err := ask(0, 1, "large", strings.Repeat("x", 1<<20-1)); err != nil || len(got) != 1<<20 {
			t.Errorf("answer size = %d, error = %v; want 1 MiB", len(got), err)
		}
		if _, err := ask(0, 1, "large", strings.Repeat("x", 1<<20)); err == nil {
			t.Error("an answer larger than 1 MiB was accepted")
		}
		if _, err := ask(0, 1, "large", strings.Repeat("x", 1<<20+1)); err == nil {
			t.Error("a request larger than 1 MiB was sent")
		}
		if _, err := c.Node(0).Ask(ctx, "n9", "echo", nil); err == nil {
			t.Error("a request to a non-member succeeded")
		}
	})
}

// When a node cancels a request, the answering node must cancel the handler's context. At most
// 256 requests to one node run at a time. Further requests wait.
func TestCancelledRequestCancelsItsHandler(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := clustertest.New(t, 3, nil)
		began, ended := make(chan struct{}, 600), make(chan error, 600)
		c.Node(1).Answer("wait", func(ctx context.Context, _ string, _ []byte) ([]byte, error) {
			began <- struct{}{}
			<-ctx.Done()
			ended <- ctx.Err()
			return nil, ctx.Err()
		})
		ctx, cancel := context.WithCancel(context.Background())
		var wg sync.WaitGroup
		defer wg.Wait()
		defer cancel()
		for range 300 {
			wg.Go(func() {
				if _, err := c.Node(0).Ask(ctx, "n2", "wait", nil); !errors.Is(err, context.Canceled) {
					t.Errorf("Ask = %v, want context.Canceled", err)
				}
			})
		}
		for range 256 {
			<-began
		}
		late, stop := context.WithTimeout(context.Background(), shortTimeout)
		defer stop()
		if _, err := c.Node(0).Ask(late, "n2", "wait", nil); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("request beyond the limit: %v, want a timeout", err)
		}
		select {
		case <-began:
			t.Error("more than 256 handlers ran concurrently")
		default:
		}
		cancel()
		for range 256 {
			if err := <-ended; !errors.Is(err, context.Canceled) {
				t.Errorf("handler's context error = %v, want context.Canceled", err)
			}
		}
	})
}

// When packets are dropped silently, a request fails long before TCP would time out. Later
// requests use a new connection.
func TestDeadPeerIsNoticed(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := clustertest.New(t, 3, nil)
		hold := make(chan struct{})
		began := make(chan struct{})
		c.Node(1).Answer("wait", func(ctx context.Context, _ string, _ []byte) ([]byte, error) {
			close(began)
			<-ctx.Done()
			close(hold)
			return nil, nil
		})
		c.Node(1).Answer("echo", func(_ context.Context, _ string, request []byte) ([]byte, error) { return request, nil })
		asked := make(chan error, 1)
		go func() {
			_, err := c.Node(0).Ask(context.Background(), "n2", "wait", nil)
			asked <- err
		}()
		<-began
		at := time.Now()
		c.Isolate(1, clustertest.Drop)
		if err := <-asked; err == nil {
			t.Error("a request to an isolated node succeeded")
		}
		t.Logf("detecting the dead peer took %v", time.Since(at).Round(time.Millisecond))
		// TCP alone would take 15 minutes to detect the dead peer.
		if d := time.Since(at); d > waitTimeout {
			t.Errorf("detecting the dead peer took %v", d)
		}
		<-hold // wait until the isolated node cancels the handler's context
		c.Heal()
		c.Eventually("a request to succeed again", func() bool {
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			defer cancel()
			got, err := c.Node(0).Ask(ctx, "n2", "echo", []byte("x"))
			return err == nil && string(got) == "x"
		})
	})
}

// By mistake, one cluster is configured with the address of a node in another cluster. Both
// clusters must log a warning and keep their data separate.
func TestTwoClustersDoNotMerge(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		var logs, theirLogs nodeLog
		wrong := ""
		ours := clustertest.New(t, 3, func(cfg *cluster.Config) {
			cfg.ClusterID, cfg.Log = "ours", slog.New(slog.NewTextHandler(&logs, nil))
			if wrong != "" {
				peers := append([]cluster.Peer{}, cfg.Peers...)
				peers[2].Addr = wrong
				cfg.Peers = peers
			}
		})
		theirs := startWithLeader(t, func(cfg *cluster.Config) {
			fastPolling(cfg)
			cfg.ClusterID, cfg.Log = "theirs", slog.New(slog.NewTextHandler(&theirLogs, nil))
		})
		number(t, ours.Propose(acceptCommand("x", 1, "ours")))
		number(t, theirs.Propose(acceptCommand("x", 1, "theirs")))
		ours.Agree()
		theirs.Agree()
		term := theirs.Node(2).Figures().Term
		for i := range 3 {
			ours.Stop(i)
		}
		wrong = theirs.Node(2).Addr()
		ours.Start(0)
		ours.Start(1)
		number(t, ours.Propose(acceptCommand("x", 2, "ours too")))
		number(t, theirs.Propose(acceptCommand("x", 2, "theirs too")))
		ours.Eventually("a warning in the log of the misconfigured cluster", func() bool { return logs.has("of another cluster than") && logs.has("of cluster theirs") })
		ours.Eventually("a warning in the log of the other cluster", func() bool { return theirLogs.has("of another cluster than") && theirLogs.has("of cluster ours") })
		theirs.Agree()
		if got := texts(t, theirs.Store(2)); len(got) != 2 || got["theirs"] != 1 || got["theirs too"] != 1 {
			t.Errorf("n3 of cluster \"theirs\" stores %v, want only that cluster's two messages", got)
		}
		if got := theirs.Node(2).Figures().Term; got != term {
			t.Errorf("n3 of cluster \"theirs\" has term %d, want %d", got, term)
		}
	})
}
