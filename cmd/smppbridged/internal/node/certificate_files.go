package node

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// certificateFiles are the TLS files of one listener. Package certs implements the interface.
type certificateFiles interface {
	Reload() (changed bool, err error)
	NotAfter() time.Time
	Expiring(now time.Time) []string
	Damage() []error
}

// certificateFiles returns the files of each listener that uses TLS.
func (n *Node) certificateFiles() (list []certificateFiles) {
	if n.certificates != nil {
		list = append(list, n.certificates)
	}
	if n.api.certificates != nil {
		list = append(list, n.api.certificates)
	}
	if n.admin.certificates != nil {
		list = append(list, n.admin.certificates)
	}
	if n.peers != nil {
		list = append(list, n.peers)
	}
	return list
}

// ReloadCertificates reloads all TLS certificates now, without waiting for the periodic check
// of the certificate files.
func (n *Node) ReloadCertificates(ctx context.Context) {
	for _, files := range n.certificateFiles() {
		switch changed, err := files.Reload(); {
		case err != nil:
			n.log.ErrorContext(ctx, "certificates not reloaded, the old ones stay", "err", err)
		case changed:
			n.log.InfoContext(ctx, "certificates reloaded", "not_after", files.NotAfter())
		}
	}
}

// A damageWatch tracks the damaged blocks in the certificate files that a node uses.
type damageWatch struct {
	mu     sync.Mutex
	blocks []error // guarded by mu
}

func (w *damageWatch) register(reg prometheus.Registerer) {
	reg.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "smppbridge_certificate_damaged_blocks",
		Help: "Damaged PEM blocks in the certificate files that this node's listeners use.",
	}, func() float64 { return float64(len(w.current())) }))
}

// check updates the list of damaged blocks, and logs the new ones.
func (w *damageWatch) check(n *Node) {
	var blocks []error
	known := w.current()
	for _, files := range n.certificateFiles() {
		for _, block := range files.Damage() {
			isSame := func(other error) bool { return other.Error() == block.Error() }
			if slices.ContainsFunc(blocks, isSame) { // Several listeners can share a file.
				continue
			}
			blocks = append(blocks, block)
			if !slices.ContainsFunc(known, isSame) {
				n.log.Warn("certificate file is damaged", "err", block)
			}
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.blocks = blocks
}

func (w *damageWatch) current() []error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.blocks
}

// fault returns the damaged blocks as one error, or nil if there are none.
func (w *damageWatch) fault() error { return errors.Join(w.current()...) }
