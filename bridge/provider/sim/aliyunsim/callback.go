package aliyunsim

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"syscall"
	"time"
)

// PushTimeout is how long Alibaba Cloud waits for a customer's callback URL to respond. It
// applies both to pushed data, such as delivery reports, and to the initial check of the URL.
const PushTimeout = 700 * time.Millisecond

// pushRetries returns the delays after which Alibaba Cloud retries a failed push.
func pushRetries() []time.Duration {
	return []time.Duration{time.Minute, 5 * time.Minute, 10 * time.Minute}
}

var errRefused = errors.New("push refused")

// A callback sends requests to a callback URL. Its errors omit the URL, which contains a
// secret.
type callback struct {
	client    *http.Client
	skipCheck bool
	url       atomic.Pointer[string]
	checked   atomic.Pointer[string] // the last URL that passed callback.check
}

func newCallback(cfg Config, url string, timeout time.Duration) *callback {
	transport := cfg.Transport
	if transport == nil {
		transport = &http.Transport{MaxIdleConnsPerHost: cfg.Reports.Workers}
	}
	c := &callback{client: &http.Client{Transport: transport, Timeout: timeout}, skipCheck: cfg.SkipURLCheck}
	c.setURL(url)
	return c
}

func (c *callback) setURL(url string) { c.url.Store(&url) }

// putURL sets the callback URL. Like Alibaba Cloud's console, it first checks the URL with a
// GET request. A failed check rejects the URL. The exception is a refused connection, because
// the bridge may start later than the simulator.
func (c *callback) putURL(w http.ResponseWriter, r *http.Request) {
	var body struct {
		URL string `json:"url"`
	}
	if !decodeStrictly(w, r, &body) {
		return
	}
	if err := c.check(r.Context(), body.URL); err != nil && !errors.Is(err, syscall.ECONNREFUSED) {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	c.setURL(body.URL)
	w.WriteHeader(http.StatusNoContent)
}

// check sends a GET request to a callback URL. The "code" field of the JSON response must be 0.
func (c *callback) check(ctx context.Context, url string) error {
	if c.skipCheck || url == "" {
		return nil
	}
	code, err := c.request(ctx, http.MethodGet, url, nil)
	if err != nil {
		return fmt.Errorf("check the callback URL by GET: %w", err)
	}
	if code != 0 {
		return fmt.Errorf("check the callback URL by GET: code is %v, want 0", code)
	}
	c.checked.Store(&url)
	return nil
}

// deliver sends one POST request to the callback URL. It first checks the URL, unless an
// earlier check succeeded. The POST counts as successful if the response has a numeric "code"
// field with any value.
func (c *callback) deliver(ctx context.Context, url string, pushed []byte) error {
	if checked := c.checked.Load(); checked == nil || *checked != url {
		if err := c.check(ctx, url); err != nil {
			return err
		}
	}
	_, err := c.request(ctx, http.MethodPost, url, pushed)
	return err
}

// request sends an HTTP request and returns the "code" field of the JSON response. The HTTP
// status must be 200.
func (c *callback) request(ctx context.Context, method, url string, pushed []byte) (code float64, err error) {
	req, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(pushed))
	if err != nil {
		return 0, fmt.Errorf("%w: the URL cannot be parsed", errRefused)
	}
	req.Header.Set("Content-Type", "application/json;charset=UTF-8")
	res, err := c.client.Do(req)
	if err != nil {
		// The outer *url.Error contains the secret URL, so it is dropped.
		if inner := errors.Unwrap(err); inner != nil {
			err = inner
		}
		return 0, err
	}
	defer func() { _ = res.Body.Close() }()
	body, err := io.ReadAll(io.LimitReader(res.Body, 1<<16))
	if err != nil {
		return 0, err
	}
	if res.StatusCode != http.StatusOK {
		return 0, fmt.Errorf("%w: HTTP status %d", errRefused, res.StatusCode)
	}
	var answer struct {
		Code *float64 `json:"code"`
	}
	if err := json.Unmarshal(body, &answer); err != nil || answer.Code == nil {
		return 0, fmt.Errorf("%w: code is not a number", errRefused)
	}
	return *answer.Code, nil
}
