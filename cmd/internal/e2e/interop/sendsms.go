package main

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/alexedwards/argon2id"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
)

const (
	sendsmsName  = "sendsms dialect"
	sendsmsLogin = "interop" // user name and password in kannel.conf
)

// A sendsmsCase is one request that goes to smsbox and to the dialect "kannel".
type sendsmsCase struct {
	name, password, coding, charset string
	numbers                         int
	text                            string
	encoding                        encoding.Encoding
	status                          int
}

func sendsmsCases() []sendsmsCase {
	const chinese = "您的订单已发货，A+B&C=100%"
	utf16 := unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	return []sendsmsCase{
		{"ASCII", sendsmsLogin, "0", "", 1, "Order 17; A+B&C=100%", encoding.Nop, 202},
		{"UTF-8", sendsmsLogin, "2", "UTF-8", 1, chinese, encoding.Nop, 202},
		{"UTF-16BE", sendsmsLogin, "2", "", 1, chinese, utf16, 202},
		{"GBK", sendsmsLogin, "2", "GBK", 1, chinese, simplifiedchinese.GBK, 202},
		{"two numbers", sendsmsLogin, "2", "UTF-8", 2, chinese, encoding.Nop, 202},
		{"wrong password", "wrong", "0", "", 1, "hello", encoding.Nop, 403},
		{"no number", sendsmsLogin, "0", "", 0, "hello", encoding.Nop, 400},
	}
}

// A sendsmsRun compares smsbox with a node. Kannel sends through the same node, so all texts end
// in one ledger.
type sendsmsRun struct {
	Dir, Simulator, PasswordHash string
	SMPP, API, Cluster           int // ports

	daemon       *daemon // owns the simulator
	perl, script string
	phones       int // how many numbers were used
}

// A sendsmsCaller sends a request, and returns "HTTP STATUS" for a refusal or else the body.
type sendsmsCaller func(ctx context.Context, address string, c sendsmsCase, to, octets string) (string, error)

func (r *report) playSendSMS(ctx context.Context, t tools, d *daemon, dir string) (err error) {
	ctx, cancel := context.WithTimeout(ctx, 2*clientLimit)
	defer cancel()
	s := &sendsmsRun{Simulator: d.Addr("simulator"), daemon: d, perl: t.perl}
	node, err := s.startNode(ctx, dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, node.stop()) }()
	if s.script, err = unpack("netsds.pl", s.Dir); err != nil {
		return err
	}
	j := job{Host: "127.0.0.1", Port: s.SMPP, SystemID: sendsmsLogin, Password: sendsmsLogin, Binds: []string{"transceiver"}, Version: "34"}
	return kannel{tools: t, dir: dir}.run(ctx, j, func(event) {}, func(k *kannelRun, ctx context.Context) error {
		if err := k.online(ctx); err != nil {
			return fmt.Errorf("bind: %w", err)
		}
		for _, c := range sendsmsCases() {
			r.check(sendsmsName+" by GET", c.name, s.compare(ctx, k.SendSMS, c, byGET))
			r.check(sendsmsName+" by NetSDS::Kannel", c.name, s.compare(ctx, k.SendSMS, c, s.byNetSDS))
			if c.status == http.StatusAccepted && (c.charset != "" || c.coding == "0") {
				r.check(sendsmsName+" by POST with headers", c.name, s.compare(ctx, k.SendSMS, c, byHeaders))
			}
		}
		return nil
	})
}

func (s *sendsmsRun) startNode(ctx context.Context, dir string) (node *server, err error) {
	if dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	if s.Dir, err = os.MkdirTemp(dir, "sendsms-"); err != nil {
		return nil, err
	}
	s.PasswordHash, err = argon2id.CreateHash(sendsmsLogin, argon2id.DefaultParams)
	if err = cmp.Or(err, freePorts(&s.SMPP, &s.API, &s.Cluster)); err != nil {
		return nil, err
	}
	_, policyErr := render("sendsms_policy.yaml", s.Dir, s)
	config, err := render("sendsms_node.yaml", s.Dir, s)
	log, logErr := os.Create(filepath.Join(s.Dir, "run.log"))
	if err = cmp.Or(err, policyErr, logErr); err != nil {
		return nil, err
	}
	defer log.Close()
	return startNode(ctx, s.daemon.Cmd.Path, config, log, s.API)
}

// compare checks that smsbox and the node give the same answer, and deliver the same text.
func (s *sendsmsRun) compare(ctx context.Context, smsbox int, c sendsmsCase, call sendsmsCaller) error {
	octets, err := c.encoding.NewEncoder().String(c.text)
	if err != nil {
		return err
	}
	want := fmt.Sprint("HTTP ", c.status)
	if c.status == http.StatusAccepted {
		want = "0: Accepted for delivery"
	}
	for name, port := range map[string]int{"smsbox": smsbox, "the bridge": s.API} {
		phones := make([]string, c.numbers)
		for i := range phones {
			s.phones++
			phones[i] = fmt.Sprintf("1370099%04d", s.phones)
		}
		got, err := call(ctx, fmt.Sprintf("http://127.0.0.1:%d/cgi-bin/sendsms", port), c, strings.Join(phones, " "), octets)
		if err != nil || got != want {
			return fmt.Errorf("%s answered %q (error: %v), want %q", name, got, err, want)
		}
		for _, phone := range phones {
			var sent map[string][]string
			// After a failed read the map is empty, so poll tries again.
			err := poll(ctx, func() bool {
				sent, _ = s.daemon.executed(ctx)
				return c.status != http.StatusAccepted || sent[phone] != nil
			})
			if accepted := c.status == http.StatusAccepted; err != nil || accepted != slices.Equal(sent[phone], []string{c.text}) {
				return fmt.Errorf("through %s the phone got %q (error: %v) after %q", name, sent[phone], err, got)
			}
		}
	}
	return nil
}

func byGET(ctx context.Context, address string, c sendsmsCase, to, octets string) (string, error) {
	q := url.Values{"user": {sendsmsLogin}, "pass": {c.password}, "from": {"10690"}, "smsc": {"bridge"}, "coding": {c.coding}, "text": {octets}}
	for name, value := range map[string]string{"to": to, "charset": c.charset} {
		if value != "" {
			q.Set(name, value)
		}
	}
	return exchange(ctx, http.MethodGet, address+"?"+q.Encode(), nil, "")
}

func byHeaders(ctx context.Context, address string, c sendsmsCase, to, octets string) (string, error) {
	return exchange(ctx, http.MethodPost, address, http.Header{
		"X-Kannel-Username": {sendsmsLogin}, "X-Kannel-Password": {c.password}, "X-Kannel-From": {"10690"}, "X-Kannel-To": {to},
		"X-Kannel-Smsc": {"bridge"}, "X-Kannel-Coding": {c.coding}, "Content-Type": {"text/plain; charset=" + cmp.Or(c.charset, "UTF-8")},
	}, octets)
}

func exchange(ctx context.Context, method, address string, header http.Header, body string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, method, address, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	req.Header = header
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return "", redact(err)
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if resp.StatusCode != http.StatusAccepted {
		return fmt.Sprint("HTTP ", resp.StatusCode), err
	}
	return string(answer), err
}

func (s *sendsmsRun) byNetSDS(ctx context.Context, address string, c sendsmsCase, to, octets string) (string, error) {
	if c.coding == "2" { // The library's default is UTF-8.
		c.charset = cmp.Or(c.charset, "UTF-16BE")
	}
	out, err := exec.CommandContext(ctx, s.perl, s.script, address, c.password, to, c.coding, c.charset, hex.EncodeToString([]byte(octets))).Output()
	return string(out), err
}
