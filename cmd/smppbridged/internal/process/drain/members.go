package drain

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"smppbridge/cluster"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/buildinfo"
)

// subjectReady names the request that asks another node whether it accepts messages. The answer
// is an adminapi.Readiness.
const subjectReady = "ready"

const (
	answerTimeout = 3 * time.Second
	ready         = "ready"
)

// answerReady handles subjectReady.
func (d *Drainer) answerReady(context.Context, string, []byte) ([]byte, error) {
	r := adminapi.Readiness{Node: d.cfg.Cluster.ID(), Ready: ready}
	r.Applied, _ = d.cfg.Store.Applied()
	r.Version, r.DiskFree = buildinfo.Version(), d.cfg.Cluster.Figures().DiskFree
	for _, m := range d.cfg.Cluster.Members() {
		if m.Heard < 0 || m.Heard > answerTimeout {
			r.Unheard = append(r.Unheard, m.ID)
		}
		if m.Unreachable {
			r.Unreachable = append(r.Unreachable, m.ID)
		}
	}
	if d.claimed.Load() {
		r.Ready = ErrDrained.Error()
	} else if err := d.cfg.Ready(); err != nil {
		r.Ready = err.Error()
	}
	return json.Marshal(r)
}

// Readiness asks each cluster member, including this node, whether it accepts messages.
func (d *Drainer) Readiness(ctx context.Context) []adminapi.Readiness {
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	members := d.cfg.Cluster.Members()
	list := make([]adminapi.Readiness, len(members))
	var wg sync.WaitGroup
	for i, m := range members {
		wg.Go(func() { list[i] = d.query(ctx, m) })
	}
	wg.Wait()
	return list
}

func (d *Drainer) query(ctx context.Context, m cluster.Member) adminapi.Readiness {
	r := adminapi.Readiness{Node: m.ID, Ready: "no response", Applied: m.Applied}
	if answer, err := d.cfg.Cluster.Ask(ctx, m.ID, subjectReady, nil); err == nil {
		_ = json.Unmarshal(answer, &r) // An unreadable answer counts as none.
	}
	return r
}

// readyOthers returns the other members that accept messages. If there are none, the error wraps
// ErrLastNode.
func (d *Drainer) readyOthers(ctx context.Context) (ids []string, err error) {
	var reasons []string
	for _, r := range d.Readiness(ctx) {
		switch {
		case r.Node == d.cfg.Cluster.ID():
		case r.Ready == ready:
			ids = append(ids, r.Node)
		default:
			reasons = append(reasons, r.Node+": "+r.Ready)
		}
	}
	if len(ids) > 0 {
		return ids, nil
	}
	var details string
	if len(reasons) > 0 {
		details = " (" + strings.Join(reasons, "; ") + ")"
	}
	err = fmt.Errorf("%w%s", ErrLastNode, details)
	return nil, adminapi.WithCause(http.StatusConflict, "last_node", err, details)
}
