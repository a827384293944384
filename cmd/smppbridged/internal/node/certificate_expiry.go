package node

import (
	"context"
	"crypto/tls"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/cmd/internal/wording"
	"smppbridge/configs/certs"
)

const (
	expiryCheckEvery = 10 * time.Second
	expiryLogEvery   = 24 * time.Hour
)

// An expiryWatch tracks which of a node's certificates expire soon.
type expiryWatch struct {
	current atomic.Pointer[[]string]
	logged  time.Time // when expiryWatch.check last logged the warnings
}

// watchExpiry checks the certificates for expiry and damage until the node stops.
func (n *Node) watchExpiry(context.Context) error {
	n.damage.register(n.Registry)
	n.expiry.check(n)
	n.damage.check(n)
	go func() { // This goroutine exits when the node begins to stop.
		for {
			select {
			case <-time.After(expiryCheckEvery):
				n.expiry.check(n)
				n.damage.check(n)
			case <-n.ending:
				return
			}
		}
	}()
	return nil
}

// check updates the list of warnings. It logs the warnings when they change, and repeats them
// once a day.
func (w *expiryWatch) check(n *Node) {
	now := time.Now() // the system clock, which TLS also uses
	warnings := ExpiringCertificates(n, now)
	if slices.Equal(warnings, w.warnings()) && now.Sub(w.logged) < expiryLogEvery {
		return
	}
	for _, warning := range warnings {
		n.log.Warn("certificate needs renewal", "err", warning)
	}
	w.logged = now
	w.current.Store(&warnings)
}

// warnings returns the result of the last check.
func (w *expiryWatch) warnings() []string {
	if list := w.current.Load(); list != nil {
		return *list
	}
	return nil
}

// fault returns the warnings as one error, or nil if there are none.
func (w *expiryWatch) fault() error {
	if warnings := w.warnings(); len(warnings) > 0 {
		return wording.WithHeading("nodes.certificates", errors.New(strings.Join(warnings, "; ")))
	}
	return nil
}

// ExpiringCertificates returns a warning for each certificate that needs renewal at the given time.
func ExpiringCertificates(n *Node, now time.Time) []string {
	var warnings []string
	for _, files := range n.certificateFiles() {
		warnings = append(warnings, files.Expiring(now)...)
	}
	for _, login := range n.opts.Logins {
		path, content := login.Authorities()
		warnings = append(warnings, certs.Expiring(path, content, now)...)
	}
	slices.Sort(warnings)
	return slices.Compact(warnings)
}

// registerLifetime exports the lifetime of the certificate that a listener presents. The
// configuration comes from package certs.
func registerLifetime(reg prometheus.Registerer, listener string, server *tls.Config) {
	reg.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "smppbridge_" + listener + "_certificate_lifetime_seconds",
		Help: "Length of the validity period of this listener's TLS certificate.",
	}, func() float64 {
		current, _ := server.GetConfigForClient(new(tls.ClientHelloInfo)) // It only reads a pointer.
		leaf := current.Certificates[0].Leaf
		return leaf.NotAfter.Sub(leaf.NotBefore).Seconds()
	}))
}
