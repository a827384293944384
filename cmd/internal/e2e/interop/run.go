package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// clientLimit is the timeout for one client, so that a hanging client does not block the
// others.
const clientLimit = 45 * time.Second

// run starts smppbridged and a packet capture, runs every client, and then checks the captured
// packets.
func run(ctx context.Context, o options, t tools) (err error) {
	dir, cleanup, err := runDirectory(o.keep)
	if err != nil {
		return err
	}
	defer cleanup()
	d, err := startDaemon(ctx, o.daemon, dir)
	if err != nil {
		return err
	}
	defer func() {
		if stopErr := d.stop(); err == nil {
			err = stopErr
		}
	}()
	c, err := startCapture(ctx, t, d.smpp, filepath.Join(dir, "run.pcapng"))
	if err != nil {
		return err
	}
	defer c.kill()
	background := startScenes(ctx, o, t, dir)
	defer background.stop()
	var r report
	var records []record
	for i, cl := range clients(t, dir) {
		if strings.Contains(cl.name, o.only) {
			records = append(records, r.play(ctx, cl, d, i))
		}
	}
	if strings.Contains(haproxyName, o.only) {
		r.check(haproxyName, "ran", r.playHAProxy(ctx, t, d, dir))
	}
	if strings.Contains(examplesName, o.only) {
		r.check(examplesName, "ran", r.playExamples(ctx, o.daemon, dir))
	}
	if strings.Contains(kannelExampleName, o.only) {
		r.check(kannelExampleName, "sends a Chinese text and gets its receipt", playKannelExample(ctx, t, o.daemon, dir))
	}
	if strings.Contains(kannelDecimalName, o.only) {
		r.check(kannelDecimalName, fmt.Sprintf("gets all of %d reports", decimalMessages), playKannelDecimal(ctx, t, o.daemon, dir))
	}
	if strings.Contains(sendsmsName, o.only) {
		r.check(sendsmsName, "ran", r.playSendSMS(ctx, t, d, dir))
	}
	background.wait(&r)
	if r.passed+r.failed == 0 {
		return fmt.Errorf("no client's name contains %q", o.only)
	}
	if len(records) == 0 { // HAProxy, the examples, the dialect and the scenes use separate nodes, so the capture is empty.
		return r.verdict()
	}
	r.check("daemon", "log without texts, numbers and passwords", d.checkLog(records))
	w, err := c.finish(ctx)
	if err != nil {
		return err
	}
	w.check(&r, records)
	fmt.Printf("\n%d checks, %d of them failed\n", r.passed+r.failed, r.failed)
	return r.verdict()
}

// runDirectory creates the directory for the files of a run.
func runDirectory(keep string) (dir string, cleanup func(), err error) {
	if keep != "" {
		return keep, func() {}, os.MkdirAll(keep, 0o700)
	}
	dir, err = os.MkdirTemp("", "smppbridge-interop-")
	return dir, func() { os.RemoveAll(dir) }, err
}

// A client is a third-party ESME with one set of binds.
type client struct {
	name  string
	binds []string          // transmitter and receiver, or transceivers
	skips map[string]string // the reason for each skipped test message, by message name
	// coarse is true if the client reports no events for bind_resp or for the individual parts
	// of a long message.
	coarse   bool
	operates bool   // the client also tests operations other than submit_sm
	version  string // optional interface_version in hexadecimal
	play     func(ctx context.Context, j job, emit func(event)) error
}

// clients returns all clients. They must run one at a time, because they share an ESME account
// and could receive each other's receipts.
func clients(t tools, dir string) []client {
	trx, pair := []string{"transceiver"}, []string{"transmitter", "receiver"}
	kannelSkips := map[string]string{
		"auto": noDetection, "auto GSM": noDetection,
		"latin-1": "the alt-charset setting would apply to all messages",
		"payload": "Kannel always splits long texts",
	}
	perlSkips := map[string]string{"auto": noDetection, "auto GSM": noDetection}
	larvitSkips := map[string]string{
		"flash UCS-2": noClasses, "parts": "the client counts characters, and crashes on a part of over 255 octets",
		"latin-1": "the client has no Latin-1", "payload": "the client always splits long texts",
	}
	k, node, perl := kannel{tools: t, dir: dir}, scripted(t.node, "npm_smpp.js", dir, t.nodePath()), scripted(t.perl, "net_smpp.pl", dir, "")
	list := []client{
		{name: "Kannel transceiver", binds: trx, version: "34", skips: kannelSkips, coarse: true, play: k.play},
		{name: "Kannel with two smsc-ids", binds: slices.Repeat(trx, 2), version: "34", skips: kannelSkips, coarse: true, play: k.play},
		{name: "Kannel 3.3 transmitter and receiver", binds: pair, version: "33", skips: kannelSkips, coarse: true, play: k.play},
		{name: "npm smpp transceiver", binds: trx, operates: true, play: node},
		{name: "npm smpp transmitter and receiver", binds: pair, operates: true, play: node},
		{name: "larvitsmpp transceiver", binds: trx, skips: larvitSkips, coarse: true, play: scripted(t.node, "larvitsmpp.js", dir, t.nodePath())},
		{name: "Net::SMPP transceiver", binds: trx, version: "34", skips: perlSkips, operates: true, play: perl},
		{name: "Net::SMPP 3.3 transmitter and receiver", binds: pair, version: "33", skips: perlSkips, operates: true, play: perl},
		{name: "Net::SMPP 5.0 transmitter and receiver", binds: pair, version: "50", skips: perlSkips, operates: true, play: perl},
	}
	list = append(list, goClients()...)
	if t.python != "" {
		list = append(list, client{
			name: "python-smpplib transceiver", binds: trx, skips: map[string]string{"GSM": "its GSM table lacks §"},
			play: scripted(t.python, "python_smpplib.py", dir, ""),
		})
	}
	return list
}

// goClients returns the clients that run inside this process.
func goClients() []client {
	trx, pair := []string{"transceiver"}, []string{"transmitter", "receiver"}
	goSkips := map[string]string{
		"auto": noDetection, "auto GSM": noDetection, "flash": noClasses, "flash UCS-2": noClasses,
	}
	return []client{
		{name: "gosmpp transceiver", binds: trx, skips: goSkips, play: playGosmpp},
		{name: "gosmpp transmitter and receiver", binds: pair, skips: goSkips, play: playGosmpp},
		{name: "go-smpp transceiver", binds: trx, skips: goSkips, play: playGoSMPP},
		{name: "go-smpp transmitter and receiver", binds: pair, skips: goSkips, play: playGoSMPP},
	}
}

// Common reasons to skip a message.
const (
	noDetection = "the client cannot detect the coding"
	noClasses   = "the client does not allow a custom data_coding"
)

// A record holds one client's requests and the resulting events.
type record struct {
	client   client
	messages []message
	operands operands
	events   []event
}

// play runs one client and checks its events.
func (r *report) play(ctx context.Context, c client, d *daemon, n int) record {
	ctx, cancel := context.WithTimeout(ctx, clientLimit)
	defer cancel()
	rec := record{client: c, messages: messagesFor(c, n), operands: operandsFor(n)}
	began := time.Now()
	events := new(eventLog)
	err := c.play(ctx, d.job(rec), events.add)
	rec.events = events.all()
	r.check(c.name, fmt.Sprintf("finished (%.1fs)", time.Since(began).Seconds()), err)
	sent, err := d.executed(ctx)
	if err != nil {
		r.check(c.name, "ledger", err)
		return rec
	}
	r.checkBinds(rec)
	for _, m := range rec.messages {
		r.check(c.name, m.Name, rec.checkMessage(m, sent[m.To]))
	}
	r.checkOperations(rec, sent)
	return rec
}

// report prints one line per client and check, and counts the results.
type report struct{ passed, failed int }

func (r *report) check(client, what string, err error) {
	if err != nil {
		r.failed++
		fmt.Printf("FAIL  %-40s %s: %v\n", client, what, err)
		return
	}
	r.passed++
	fmt.Printf("ok    %-40s %s\n", client, what)
}

// verdict returns an error if a check failed or no check ran.
func (r *report) verdict() error {
	if r.failed > 0 || r.passed == 0 {
		return fmt.Errorf("%d of %d checks failed", r.failed, r.passed+r.failed)
	}
	return nil
}
