package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"smppbridge/cmd/internal/e2e/daemontest"
)

// `smppbridged dev` has an account with these credentials. The account may send any text.
const (
	account  = "test"
	password = "secret"
)

// daemon is a running `smppbridged dev`.
type daemon struct {
	*daemontest.Dev
	dir    string
	smpp   string // the daemon's SMPP address
	ledger string // URL of the simulator's list of sent messages
}

// startDaemon starts the daemon with its data in dir, and waits until it is ready.
func startDaemon(ctx context.Context, path, dir string, flags ...string) (*daemon, error) {
	dev, err := daemontest.StartDev(ctx, path, append([]string{"--data", filepath.Join(dir, "data"), "--log-level", "debug"}, flags...)...)
	if err != nil {
		return nil, err
	}
	return &daemon{dev, dir, dev.Addr("SMPP"), "http://" + dev.Addr("simulator") + "/sim/ledger"}, dev.Ready()
}

// startNode starts a node, and waits until it is ready.
func startNode(ctx context.Context, path, config string, log *os.File, port int) (*server, error) {
	node, err := launchNode(ctx, path, config, log, port)
	if err != nil {
		return nil, err
	}
	if err := awaitReady(ctx, port); err != nil {
		return nil, fmt.Errorf("wait for the node: %w", errors.Join(err, node.stop()))
	}
	return node, nil
}

// launchNode starts a node with the AccessKey of the simulator. It waits until the admin port is open.
func launchNode(ctx context.Context, path, config string, log *os.File, port int) (*server, error) {
	cmd := exec.CommandContext(ctx, path, "run", "--config", config)
	cmd.Env = []string{"ALIBABA_CLOUD_ACCESS_KEY_ID=sim-key", "ALIBABA_CLOUD_ACCESS_KEY_SECRET=sim-secret", "SMPPBRIDGE_TEST_NO_LOGIN=1"}
	cmd.Stderr = log
	return startServer(ctx, cmd, port)
}

// awaitReady waits until /readyz at the port answers with 200.
func awaitReady(ctx context.Context, port int) error {
	return poll(ctx, func() bool {
		_, err := get(ctx, fmt.Sprintf("http://127.0.0.1:%d/readyz", port))
		return err == nil
	})
}

// stop stops the daemon and saves its log for --keep.
func (d *daemon) stop() error {
	return errors.Join(d.Stop(), os.WriteFile(filepath.Join(d.dir, "daemon.log"), []byte(d.Log.String()), 0o600))
}

// job returns the instructions for the SMPP client in rec: how to bind to this daemon, and what
// to send.
func (d *daemon) job(rec record) job {
	host, port, _ := net.SplitHostPort(d.smpp)
	n, _ := strconv.Atoi(port)
	return job{
		Host: host, Port: n, SystemID: account, Password: password, Source: source,
		Binds: rec.client.binds, Version: rec.client.version, Messages: rec.messages,
		Operations: rec.operands,
	}
}

// executed returns the texts that the simulated API has sent, keyed by phone number. For a
// template other than ${content}, the text is "signature template values".
func (d *daemon) executed(ctx context.Context) (map[string][]string, error) {
	return readLedger(ctx, d.ledger)
}

// readLedger is like [daemon.executed], for the ledger at a URL.
func readLedger(ctx context.Context, ledger string) (map[string][]string, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 30*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, ledger, nil)
	if err != nil {
		return nil, err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, fmt.Errorf("read the ledger: %w", err)
	}
	defer resp.Body.Close()
	var page struct {
		Entries []struct{ Phone, Sign, Template, Params string }
	}
	if err := json.NewDecoder(resp.Body).Decode(&page); err != nil {
		return nil, fmt.Errorf("read the ledger: %w", err)
	}
	sent := map[string][]string{}
	for _, e := range page.Entries {
		var params struct{ Content string }
		if err := json.Unmarshal([]byte(e.Params), &params); err != nil {
			return nil, fmt.Errorf("read the ledger: %w", err)
		}
		sent[e.Phone] = append(sent[e.Phone], cmp.Or(params.Content, e.Sign+" "+e.Template+" "+e.Params))
	}
	return sent, nil
}

// checkLog checks that the daemon's debug log leaks no message text, phone number or password.
func (d *daemon) checkLog(records []record) error {
	log := d.Log.String()
	if !strings.Contains(log, "level=DEBUG") {
		return errors.New("the log has no debug lines, so the check would prove nothing")
	}
	if strings.Contains(log, password) {
		return errors.New("the password is in the log")
	}
	for _, rec := range records {
		for _, m := range rec.messages {
			if m.status == statusOK && strings.Contains(log, m.To) {
				return fmt.Errorf("the log contains the phone number of message %s of client %s", m.Name, rec.client.name)
			}
			if text, _, _ := strings.Cut(m.Text, ","); m.status == statusOK && strings.Contains(log, text) {
				return fmt.Errorf("the log contains the text of message %s of client %s", m.Name, rec.client.name)
			}
		}
	}
	return nil
}
