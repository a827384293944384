package notify

import (
	"bytes"
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"time"

	"smppbridge/bridge/provider/httpcall"
	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs/i18n"
)

const answerWithin = 10 * time.Second

// These error codes can mean that the time of a post's signature is wrong.
const (
	dingTalkSecurity = 310000
	feishuSignature  = 19021
)

// Dial makes the connections to the robot. Nil means a net.Dialer.
type Dial func(ctx context.Context, network, addr string) (net.Conn, error)

// An uncertainError is the error of a post that the group may have got.
type uncertainError struct{ error }

func (e uncertainError) Unwrap() error { return e.error }

// A signatureError is a refusal that a signature with another time may avoid.
type signatureError struct{ error }

func (e signatureError) Unwrap() error { return e.error }

// post sends a text to the robot. Its errors quote neither the URL nor the answer, which can repeat the URL.
func post(ctx context.Context, o Options, text string) error {
	robot, err := o.Robot()
	if err != nil {
		return err
	}
	proxy, err := httpcall.ProxyFor(robot.URL)
	if err != nil {
		return wording.WithHeading("notify.failed.proxy", err)
	}
	client := httpcall.New(httpcall.Config{Proxy: proxy, Dial: o.Dial, Timeout: answerWithin})
	defer client.CloseIdleConnections()
	if o.Now == nil {
		o.Now = time.Now
	}
	err = postSignedAt(ctx, client, robot, text, o.Now())
	// The corrected clock may follow a gateway with a wrong Date header. Comparing it with the system
	// clock would not show that, because both times have the same monotonic reading.
	if _, refused := errors.AsType[signatureError](err); refused && robot.Secret != "" {
		return postSignedAt(ctx, client, robot, text, time.Now())
	}
	return err
}

// postSignedAt makes one request to the robot.
func postSignedAt(ctx context.Context, client *httpcall.Client, robot nodefiles.Robot, text string, now time.Time) error {
	req, err := newRequest(ctx, robot, text, now)
	if err != nil {
		return i18n.Errorf("the robot's URL cannot be used")
	}
	resp, failure := client.Do(ctx, req, time.Time{})
	if failure != nil {
		err := noAnswer(robot.Service, failure)
		if failure.NotSent() {
			return err
		}
		return uncertainError{err}
	}
	// The robots report most errors with the status 200.
	var answer struct{ ErrCode, Code, StatusCode *int }
	err = json.Unmarshal(resp.Body, &answer)
	switch code := cmp.Or(answer.ErrCode, answer.Code, answer.StatusCode); {
	case err == nil && code != nil && *code != 0:
		err := refusal(robot.Service, *code)
		if *code == dingTalkSecurity || *code == feishuSignature {
			return signatureError{err}
		}
		return err
	case err != nil || code == nil || resp.Status != http.StatusOK:
		err := i18n.Errorf("the answer is not from %s: HTTP status %d", robot.Service, resp.Status)
		if resp.Status == http.StatusOK || resp.Status == http.StatusGatewayTimeout {
			return uncertainError{err}
		}
		return err
	}
	return nil
}

func newRequest(ctx context.Context, robot nodefiles.Robot, text string, now time.Time) (*http.Request, error) {
	target := *robot.URL
	body := map[string]any{"msgtype": "text", "text": map[string]string{"content": text}}
	switch {
	case robot.Service == nodefiles.Feishu:
		body = map[string]any{"msg_type": "text", "content": map[string]string{"text": text}}
		if stamp := strconv.FormatInt(now.Unix(), 10); robot.Secret != "" {
			body["timestamp"], body["sign"] = stamp, sign(stamp+"\n"+robot.Secret, "")
		}
	case robot.Secret != "":
		stamp, query := strconv.FormatInt(now.UnixMilli(), 10), target.Query()
		query.Set("timestamp", stamp)
		query.Set("sign", sign(robot.Secret, stamp+"\n"+robot.Secret))
		target.RawQuery = query.Encode()
	}
	encoded, _ := json.Marshal(body) // Encoding strings cannot fail.
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, target.String(), bytes.NewReader(encoded))
	if err == nil {
		req.Header.Set("Content-Type", "application/json; charset=utf-8")
	}
	return req, err
}

func sign(key, message string) string {
	mac := hmac.New(sha256.New, []byte(key))
	mac.Write([]byte(message))
	return base64.StdEncoding.EncodeToString(mac.Sum(nil))
}

// noAnswer describes a failed call, with advice for the languages other than English.
func noAnswer(service string, failure *httpcall.Failure) error {
	err := fmt.Errorf("no answer from %s: %s %s", service, failure.Code, failure.Detail)
	switch failure.Code {
	case httpcall.Unreachable:
		return wording.WithHeading("notify.failed.unreachable", err)
	case httpcall.TLS:
		return wording.WithHeading("notify.failed.tls", err)
	}
	return wording.WithHeading("notify.failed.no_answer", err)
}

func refusal(service string, code int) error {
	if cause := meaning(code); cause != nil {
		return i18n.Errorf("%s refuses the post with the code %d: %w", service, code, cause)
	}
	return i18n.Errorf("%s refuses the post with the code %d", service, code)
}

// meaning explains the usual error codes, or returns nil. The three services use different numbers.
func meaning(code int) error {
	switch code {
	case dingTalkSecurity:
		return i18n.Errorf("check the robot's security settings: its secret, the keyword smppbridge, or this node's address; also check this node's clock")
	case feishuSignature:
		return i18n.Errorf("the secret or this node's clock is wrong")
	case 19022:
		return i18n.Errorf("the robot does not allow this node's address")
	case 19024:
		return i18n.Errorf("the robot's keywords must include smppbridge")
	case 300001, 300005, 93000, 19001:
		return i18n.Errorf("the URL is wrong, or the robot was removed")
	case 130101, 410100, 45009, 11232:
		return i18n.Errorf("the robot gets too many posts")
	}
	return nil
}
