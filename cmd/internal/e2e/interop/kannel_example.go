package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

const (
	kannelExampleName = "Kannel with the manual's group"
	smppPage          = "cmd/manual/en/smpp.md" // relative to the repository's root

	// The page's request must lead to this SMS.
	examplePhone = "13800138002"
	exampleSMS   = `速通银行 SMS_100000001 {"code":"360871"}`
)

// playKannelExample runs the smsc group and the request of the manual's page against the demo node.
// Only the addresses and the login of smsbox are replaced.
func playKannelExample(ctx context.Context, t tools, daemonPath, dir string) (err error) {
	ctx, cancel := context.WithTimeout(ctx, 2*clientLimit)
	defer cancel()
	source, err := os.ReadFile(smppPage)
	if err != nil {
		return err
	}
	if dir, err = os.MkdirTemp(dir, "kannel-example-"); err != nil {
		return err
	}
	d, err := startDaemon(ctx, daemonPath, dir, "--api", "")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, d.stop()) }()
	_, port, _ := net.SplitHostPort(d.smpp)
	page := strings.ReplaceAll(string(source), "2775", port)
	group, request := codeBlock(page, "Kannel", "ini"), codeBlock(page, "Kannel", "sh")
	if group == "" || request == "" {
		return fmt.Errorf("%s lacks the smsc group or the request", smppPage)
	}
	events := new(eventLog)
	k := kannel{tools: t, dir: dir, group: group}
	err = k.run(ctx, job{Binds: []string{"transceiver"}}, events.add, func(r *kannelRun, ctx context.Context) error {
		return r.sendExample(ctx, request, events)
	})
	if err != nil {
		return err
	}
	sent, err := d.executed(ctx)
	if err == nil && !slices.Equal(sent[examplePhone], []string{exampleSMS}) {
		err = fmt.Errorf("the API got %q, want %q for %s", sent, exampleSMS, examplePhone)
	}
	return err
}

// codeBlock returns a section's first code block in a language, or "".
func codeBlock(page, heading, language string) string {
	_, section, _ := strings.Cut(page, "\n## "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	_, block, _ := strings.Cut(section, "```"+language+"\n")
	block, _, _ = strings.Cut(block, "```")
	return block
}

// changePolicy runs a command of smppctl, and confirms it.
func (d *daemon) changePolicy(ctx context.Context, args ...string) error {
	return smppctl(ctx, d.Cmd.Path, d.Addr("HTTP"), append(args, "--yes")...)
}

// smppctl runs a command against an admin address. The program must be beside the daemon.
func smppctl(ctx context.Context, daemonPath, admin string, args ...string) error {
	program := filepath.Join(filepath.Dir(daemonPath), "smppctl")
	out, err := exec.CommandContext(ctx, program, append(args, "--http", admin)...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("smppctl %s: %w: %s", strings.Join(args, " "), err, out)
	}
	return nil
}

// sendExample runs the page's command, and waits until Kannel reports the delivery.
func (r *kannelRun) sendExample(ctx context.Context, command string, events *eventLog) error {
	if err := r.online(ctx); err != nil {
		return fmt.Errorf("bind: %w", err)
	}
	local := strings.NewReplacer("13013", strconv.Itoa(r.SendSMS), "USER", "interop", "PASSWORD", "interop", "http://127.0.0.1:8099/", r.Callback)
	curl := exec.CommandContext(ctx, "sh", "-c", local.Replace(command))
	curl.Env = []string{"PATH=" + os.Getenv("PATH")} // without the caller's proxy
	out, err := curl.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "Accepted") {
		return errors.Join(fmt.Errorf("curl printed %q, want Accepted", out), err)
	}
	if err := poll(ctx, func() bool { return len(events.all()) > 0 }); err != nil {
		return fmt.Errorf("wait for the call of dlr-url: %w", err)
	}
	if e := events.all()[0]; e.Event != eventReceipt || !strings.Contains(e.Text, "stat:DELIVRD err:000") {
		return fmt.Errorf("dlr-url got %+v, want a receipt with DELIVRD", e)
	}
	return nil
}
