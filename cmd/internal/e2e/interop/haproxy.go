package main

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/alexedwards/argon2id"
)

const haproxyName = "HAProxy"

// haproxyRun holds the values for two configuration files: HAProxy's and the node's. The
// HAProxy test starts its own node, because `smppbridged dev` does not accept PROXY headers.
type haproxyRun struct {
	Dir, Simulator, PasswordHash string
	SMPP, HTTP, Cluster, Stats   int // ports
	Frontends                    [2]frontend
}

// A frontend is a port of HAProxy that forwards with one version of the PROXY protocol.
type frontend struct {
	Option string // HAProxy's keyword for the version
	Port   int
}

// playHAProxy checks that HAProxy finds a node healthy, and that a client binds through it.
func (r *report) playHAProxy(ctx context.Context, t tools, d *daemon, dir string) (err error) {
	ctx, cancel := context.WithTimeout(ctx, clientLimit)
	defer cancel()
	h, err := configureHAProxy(d, dir)
	if err != nil {
		return err
	}
	log, err := os.Create(filepath.Join(h.Dir, "run.log"))
	if err != nil {
		return err
	}
	defer log.Close()
	node, err := startNode(ctx, d.Cmd.Path, filepath.Join(h.Dir, "haproxy_node.yaml"), log, h.HTTP)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, node.stop()) }()
	cmd := exec.CommandContext(ctx, t.haproxy, "-db", "-f", filepath.Join(h.Dir, "haproxy.cfg"))
	cmd.Stderr = log
	balancer, err := startServer(ctx, cmd, h.Stats)
	if err != nil {
		return err
	}
	defer balancer.stop()
	for _, f := range h.Frontends {
		r.check(haproxyName+" "+f.Option, "health check", h.health(ctx, f))
		r.check(haproxyName+" "+f.Option, "gosmpp binds through it", f.bind(ctx))
	}
	return nil
}

// configureHAProxy writes the configurations into a new directory below dir.
func configureHAProxy(d *daemon, dir string) (*haproxyRun, error) {
	ledger, err := url.Parse(d.ledger)
	if err != nil {
		return nil, err
	}
	h := &haproxyRun{Simulator: ledger.Host, Frontends: [2]frontend{{Option: "send-proxy"}, {Option: "send-proxy-v2"}}}
	if dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	if h.Dir, err = os.MkdirTemp(dir, "haproxy-"); err != nil {
		return nil, err
	}
	if h.PasswordHash, err = argon2id.CreateHash(password, argon2id.DefaultParams); err != nil {
		return nil, err
	}
	if err := freePorts(&h.SMPP, &h.HTTP, &h.Cluster, &h.Stats, &h.Frontends[0].Port, &h.Frontends[1].Port); err != nil {
		return nil, err
	}
	for _, name := range []string{"haproxy.cfg", "haproxy_node.yaml", "haproxy_policy.yaml"} {
		if _, err := render(name, h.Dir, h); err != nil {
			return nil, err
		}
	}
	return h, nil
}

// health waits for HAProxy to check the node, and returns an error if the check fails. It reads
// the column check_status of HAProxy's statistics. The column "status" is unsuitable, because
// it shows UP even before the first check.
func (h *haproxyRun) health(ctx context.Context, f frontend) error {
	const checkStatus = 36 // index of check_status in HAProxy's CSV statistics
	var result string
	err := poll(ctx, func() bool {
		// The error is ignored. After a failed request no row matches, so poll tries again.
		page, _ := get(ctx, fmt.Sprintf("http://127.0.0.1:%d/;csv", h.Stats))
		for line := range strings.Lines(page) {
			if row := strings.Split(line, ","); len(row) > checkStatus && row[0] == f.Option && row[1] == "node" {
				result = strings.TrimPrefix(row[checkStatus], "* ") // An asterisk means that a check is in progress.
			}
		}
		return result != "" && result != "INI"
	})
	if result != "L7OK" {
		return errors.Join(fmt.Errorf("check_status %q, want L7OK", result), err)
	}
	return nil
}

func (f frontend) bind(ctx context.Context) error {
	j := job{Host: "127.0.0.1", Port: f.Port, SystemID: account, Password: password, Binds: []string{"transceiver"}}
	return playGosmpp(ctx, j, func(event) {})
}
