package main

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"
)

// kannel runs Kannel as an ESME. Kannel accepts messages over HTTP and reports their outcome by
// callback. For a multipart message, it reports only the message_id of the first part. It does
// not report bind_resp.
type kannel struct {
	tools  tools
	dir    string
	group  string // if set, this smsc group replaces those for the job's binds
	idType string // optional msg-id-type
}

// kannelRun holds the configuration and state of one run of bearerbox and smsbox.
type kannelRun struct {
	Job                   job
	Dir, Group, IDType    string
	Admin, Boxes, SendSMS int    // ports
	Callback              string // URL for delivery reports and replies

	events *tracker
}

func (k kannel) play(ctx context.Context, j job, emit func(event)) error {
	return k.run(ctx, j, emit, (*kannelRun).work)
}

// run calls work while bearerbox and smsbox are running.
func (k kannel) run(ctx context.Context, j job, emit func(event), work func(*kannelRun, context.Context) error) error {
	dir, err := os.MkdirTemp(k.dir, "kannel-")
	if err != nil {
		return err
	}
	r := &kannelRun{Job: j, Dir: dir, Group: k.group, IDType: k.idType, events: newTracker(emit)}
	if err := freePorts(&r.Admin, &r.Boxes, &r.SendSMS); err != nil {
		return err
	}
	stop, err := r.listen()
	if err != nil {
		return err
	}
	defer stop()
	conf, err := render("kannel.conf", dir, r)
	if err != nil {
		return err
	}
	bearer, err := startServer(ctx, exec.CommandContext(ctx, k.tools.bearerbox, "-v", "4", conf), r.Boxes)
	if err != nil {
		return err
	}
	defer bearer.stop()
	sms, err := startServer(ctx, exec.CommandContext(ctx, k.tools.smsbox, "-v", "4", conf), r.SendSMS)
	if err != nil {
		return err
	}
	defer sms.kill()
	if err := work(r, ctx); err != nil {
		return err
	}
	// smsbox sometimes hangs after SIGTERM. Only bearerbox must stop cleanly, because it sends the unbinds.
	sms.kill()
	return bearer.stop()
}

// work waits for Kannel to bind, submits every message and waits for the outcomes.
func (r *kannelRun) work(ctx context.Context) error {
	if err := r.online(ctx); err != nil {
		return fmt.Errorf("bind: %w", err)
	}
	for range r.Job.Binds {
		r.events.add(event{Event: eventBind})
	}
	for i, m := range r.Job.Messages {
		connection := i * len(r.Job.Binds) / len(r.Job.Messages)
		if err := r.send(ctx, m, r.SMSCID(connection)); err != nil {
			return fmt.Errorf("%s: %w", m.Name, err)
		}
	}
	return r.answered(ctx)
}

// SMSCID returns the smsc-id of the i-th connection. Kannel matches a receipt to its message
// only if both use the same smsc-id. So a receiver shares the id of its transmitter. Each
// additional transceiver gets a separate id.
func (r *kannelRun) SMSCID(i int) string {
	if i == 0 || r.Job.Binds[i] == "receiver" {
		return "bridge"
	}
	return "bridge" + strconv.Itoa(i+1)
}

// listen starts the server that Kannel calls with delivery reports and replies.
func (r *kannelRun) listen() (stop func(), err error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	r.Callback = "http://" + l.Addr().String() + "/"
	mux := http.NewServeMux()
	mux.HandleFunc("/", r.report)
	mux.HandleFunc("/reply", r.reply)
	srv := &http.Server{Handler: mux, ReadHeaderTimeout: 5 * time.Second}
	go func() { _ = srv.Serve(l) }() // runs until srv is closed
	return func() { srv.Close() }, nil
}

// These are the bits of Kannel's dlr-mask. Kannel uses the same values for the type of a
// delivery report.
const (
	dlrDelivered   = 1
	dlrFailed      = 2
	dlrAccepted    = 8  // a submit_sm_resp of status 0
	dlrRefused     = 16 // a submit_sm_resp with an error
	dlrEverything  = dlrDelivered | dlrFailed | dlrAccepted | dlrRefused
	dlrParameters  = "type=%d&id=%F&answer=%A&from=%p&to=%P"
	refusedAnswers = "NACK/"
)

// report handles a delivery report callback from Kannel.
func (r *kannelRun) report(_ http.ResponseWriter, req *http.Request) {
	q := req.URL.Query()
	kind, _ := strconv.Atoi(q.Get("type"))
	switch kind {
	case dlrAccepted:
		r.events.add(event{Event: eventResp, Name: q.Get("name"), ID: q.Get("id")})
	case dlrRefused:
		code, _, _ := strings.Cut(strings.TrimPrefix(q.Get("answer"), refusedAnswers), "/")
		status, err := strconv.ParseUint(code, 0, 32)
		if err != nil {
			status = 0xFFFFFFFF
		}
		r.events.add(event{Event: eventResp, Name: q.Get("name"), Status: uint32(status)})
	case dlrDelivered, dlrFailed:
		r.events.add(event{
			Event: eventReceipt, ESMClass: receiptClass, TLVID: q.Get("id"), TLVState: -1,
			Text: q.Get("answer"), Source: q.Get("from"), Dest: q.Get("to"),
		})
	}
}

// reply is the application of Kannel's sms-service.
func (r *kannelRun) reply(_ http.ResponseWriter, req *http.Request) {
	q := req.URL.Query()
	r.events.add(event{Event: eventReply, Source: q.Get("from"), Dest: q.Get("to"), Text: q.Get("text")})
}

// online waits until bearerbox reports that all its SMPP connections are bound, and that smsbox has
// connected. smsbox opens its port before it loads its users, and crashes on a request in between.
func (r *kannelRun) online(ctx context.Context) error {
	return poll(ctx, func() bool {
		body, err := r.status(ctx)
		allBound := strings.Count(body, "(online ") == len(r.Job.Binds)
		return err == nil && allBound && strings.Contains(body, "smsbox:")
	})
}

// status returns bearerbox's status page.
func (r *kannelRun) status(ctx context.Context) (string, error) {
	return get(ctx, fmt.Sprintf("http://127.0.0.1:%d/status.txt?password=interop", r.Admin))
}

// send hands a message to smsbox.
func (r *kannelRun) send(ctx context.Context, m message, smscID string) error {
	q := url.Values{
		"username": {"interop"}, "password": {"interop"}, "from": {r.Job.Source}, "to": {m.To},
		"charset": {"UTF-8"}, "text": {m.Text}, "coding": {"0"}, "smsc": {smscID},
		"dlr-mask": {strconv.Itoa(dlrEverything)},
		"dlr-url":  {r.Callback + "?name=" + url.QueryEscape(m.Name) + "&" + dlrParameters},
		// Add a vendor TLV, like a client that is still configured for its previous provider.
		// For the test's account, smppbridged must ignore this TLV.
		"meta-data": {"?smpp?entity_id=1101000000000000001"},
	}
	if m.Coding == "ucs2" {
		q.Set("coding", "2")
	}
	if m.Form == "flash" {
		q.Set("mclass", "0")
	}
	_, err := get(ctx, fmt.Sprintf("http://127.0.0.1:%d/cgi-bin/sendsms?%s", r.SendSMS, q.Encode()))
	return err
}

// answered waits until every message has its submit_sm_resp, and every receipt has come.
func (r *kannelRun) answered(ctx context.Context) error {
	err := poll(ctx, func() bool { return r.events.answers() >= len(r.Job.Messages) })
	if err != nil {
		return fmt.Errorf("%d of %d messages answered: %w", r.events.answers(), len(r.Job.Messages), err)
	}
	return r.events.receipts(ctx)
}
