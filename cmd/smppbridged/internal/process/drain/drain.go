// Package drain moves the clients and the leadership of a running node to other nodes. A
// drained node still votes and accepts delivery reports. A drain is recorded only in memory, so
// a restart ends the drain.
//
//	drain.go    runs the steps of a drain
//	members.go  queries which members accept messages
//	http.go     ends the connections of the HTTP API
package drain

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/state"
	"smppbridge/cluster"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/process/service"
	"smppbridge/configs/i18n"
	"smppbridge/smpp"
	"smppbridge/store"
)

var (
	// ErrDrained is the reason why a draining or drained node is not ready. Load balancers match
	// its start: see [adminapi.Health].
	ErrDrained = i18n.Errorf("drained by an operator")
	// ErrLastNode is returned by Start if the clients would have no node to move to.
	ErrLastNode = errors.New("no other node accepts messages")
)

const (
	stepInterval    = 250 * time.Millisecond
	transferTimeout = 10 * time.Second
)

// Config holds the dependencies of a Drainer. The servers start later, and are passed to
// Attach.
type Config struct {
	Cluster *cluster.Node
	Store   *store.Store
	Ready   func() error // returns nil if the node accepts messages
	Log     *slog.Logger
}

// Clients holds the servers whose clients are moved.
type Clients struct {
	SMPP  *smpp.Server
	Ports *service.Listeners
	HTTP  *HTTPClients // nil if the HTTP API is disabled
}

// A Drainer drains one node.
type Drainer struct {
	cfg     Config
	clients Clients

	// The field "claimed" makes this node tell other members that it is not ready. Start sets
	// the field before it looks for another ready member. Otherwise two nodes could start to
	// drain together, and each would see the other as ready.
	claimed  atomic.Bool
	draining atomic.Bool
	moving   atomic.Bool            // true once the clients have been told to move
	problem  atomic.Pointer[string] // why the last leadership transfer failed, or nil
	// mustLead is true if a forced drain finds no other node to take over the leadership.
	mustLead atomic.Bool

	mu sync.Mutex
	// cancel stops the drain's goroutines and waits for them. It is nil outside a drain, and is
	// guarded by mu.
	cancel func()
}

// New returns a Drainer. It also registers the handler that tells other members whether this
// node is ready.
func New(cfg Config) *Drainer {
	d := &Drainer{cfg: cfg}
	cfg.Cluster.Answer(subjectReady, d.answerReady)
	return d
}

// Attach sets the servers whose clients are moved. It must be called before Start, Undo and
// Status.
func (d *Drainer) Attach(c Clients) { d.clients = c }

// Err returns ErrDrained between Start and Undo, and nil otherwise.
func (d *Drainer) Err() error {
	if d.draining.Load() {
		return ErrDrained
	}
	return nil
}

// Metric returns the gauge that reports a drain.
func (d *Drainer) Metric() prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "smppbridge_drained", Help: "1 from the start of a drain until undrain or a restart.",
	}, func() float64 {
		if d.draining.Load() {
			return 1
		}
		return 0
	})
}

// Start begins a drain, unless one is running. The clients are moved after the grace period.
// This delay lets load balancers notice that the node is not ready.
func (d *Drainer) Start(ctx context.Context, grace time.Duration, force bool) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.claimed.Store(true)
	if _, err := d.readyOthers(ctx); err != nil && !force {
		d.claimed.Store(d.draining.Load())
		return err
	}
	if d.cancel != nil {
		return nil
	}
	d.cfg.Log.InfoContext(ctx, "drain started", "grace", grace, "force", force)
	d.draining.Store(true)
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var running sync.WaitGroup
	running.Go(func() { d.moveClients(ctx, grace) })
	running.Go(func() { d.avoidLeading(ctx, force) })
	d.cancel = func() { cancel(); running.Wait() }
	return nil
}

func (d *Drainer) moveClients(ctx context.Context, grace time.Duration) {
	if !state.Sleep(ctx, grace) {
		return
	}
	// Close the listening ports. After a refused connection, a client can safely try another
	// node.
	_ = d.clients.Ports.SetDrained(true) // closing the ports cannot fail
	d.clients.SMPP.MoveClients(true)
	if d.clients.HTTP != nil {
		d.clients.HTTP.move(ctx)
	}
	d.moving.Store(true)
}

// avoidLeading hands over the leadership whenever this node has it, until ctx ends.
func (d *Drainer) avoidLeading(ctx context.Context, force bool) {
	for state.Sleep(ctx, stepInterval) {
		err := d.handOver(ctx)
		d.mustLead.Store(force && errors.Is(err, ErrLastNode))
		if err != nil {
			d.problem.Store(new(err.Error()))
		} else {
			d.problem.Store(nil)
		}
	}
}

func (d *Drainer) handOver(ctx context.Context) error {
	if !d.cfg.Cluster.IsLeader() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	others, err := d.readyOthers(ctx)
	for _, id := range others {
		if err = d.cfg.Cluster.Transfer(ctx, id); err == nil {
			break
		}
	}
	return err
}

// Undo makes the node serve clients again. After an error the node is still drained.
func (d *Drainer) Undo() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.stopLocked()
	if err := d.clients.Ports.SetDrained(false); err != nil {
		return errors.Join(fmt.Errorf("open the ports: %w", err), d.clients.Ports.SetDrained(true))
	}
	if d.clients.HTTP != nil {
		d.clients.HTTP.keep()
	}
	d.clients.SMPP.MoveClients(false)
	d.moving.Store(false)
	d.mustLead.Store(false)
	d.problem.Store(nil)
	d.claimed.Store(false)
	if d.draining.Swap(false) {
		d.cfg.Log.Info("drain ended")
	}
	return nil
}

// Close ends the goroutines of a drain. Call it when the node stops.
func (d *Drainer) Close() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.stopLocked()
}

func (d *Drainer) stopLocked() {
	if d.cancel != nil {
		d.cancel()
		d.cancel = nil
	}
}

// Status reports the progress of the drain.
func (d *Drainer) Status() adminapi.Drain {
	moving, c := d.moving.Load(), d.cfg.Cluster
	s := adminapi.Drain{Node: c.ID(), Draining: d.draining.Load(), Leader: c.IsLeader(), SMPP: d.clients.SMPP.Sessions()}
	if d.clients.HTTP != nil {
		s.HTTP = int(d.clients.HTTP.connections.Load())
	}
	if problem := d.problem.Load(); problem != nil {
		s.Problem = *problem
	}
	s.Empty = moving && s.SMPP == 0 && s.HTTP == 0 && (!s.Leader || d.mustLead.Load())
	return s
}
