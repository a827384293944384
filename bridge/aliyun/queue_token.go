package aliyun

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"time"

	"smppbridge/bridge/aliyun/acs"
)

// This API issues temporary credentials for a queue. The customer's own AccessKey does not
// work, because the queue belongs to the SMS service. The official SDK signs these calls with
// RPC v1. We assume that this API also accepts ACS3, like the other APIs.
const (
	tokenAction  = "QueryTokenForMnsQueue"
	tokenVersion = "2017-05-25"
)

const (
	// tokenSpare is the remaining lifetime at which credentials are renewed. Short-lived
	// credentials are renewed after two thirds of their lifetime.
	tokenSpare = 2 * time.Minute
	// tokenAgain is the retry delay after a failed renewal. It applies only while the old
	// credentials are valid.
	tokenAgain = 10 * time.Second
	// tokenWithin is the timeout of one request.
	tokenWithin = 10 * time.Second
)

// Values of MessageType in QueryTokenForMnsQueue.
const (
	queueOfReports  = "SmsReport"
	queueOfIncoming = "SmsUp"
)

// A queueToken provides the credentials for one queue and renews them before they expire. It is
// safe for concurrent use.
type queueToken struct {
	url         *url.URL
	client      *http.Client
	credentials Credentials
	kind, queue string
	now         func() time.Time
	fetched     func(err error) // called after each request, for metrics; may be nil

	mu    sync.Mutex    // held during a fetch, so that concurrent callers share its result
	last  session       // guarded by mu
	spare time.Duration // guarded by mu; remaining lifetime at which renewal starts
	again time.Time     // guarded by mu; time of the next retry after a failed renewal
}

// keys returns valid credentials and renews them if needed. Its errors are safe to log.
func (t *queueToken) keys(ctx context.Context) (Keys, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := t.now()
	left := t.last.expires.Sub(now)
	if t.last.keys.reveal != nil && (left >= t.spare || left > 0 && now.Before(t.again)) {
		return t.last.keys, nil
	}
	s, err := t.fetch(ctx)
	if t.fetched != nil && ctx.Err() == nil {
		t.fetched(err)
	}
	switch {
	case err == nil:
		t.last, t.spare = s, min(tokenSpare, s.expires.Sub(now)/3)
	case left <= 0 || ctx.Err() != nil:
		return Keys{}, err
	default:
		t.again = now.Add(tokenAgain)
	}
	return t.last.keys, nil
}

// void drops credentials that the service rejected, unless they have already been replaced.
func (t *queueToken) void(keys Keys) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.last.keys.reveal != nil && t.last.keys.reveal() == keys.reveal() {
		t.last = session{}
	}
}

func (t *queueToken) fetch(ctx context.Context) (session, error) {
	own, err := t.credentials.Keys()
	if err != nil {
		return session{}, fmt.Errorf("%s: %w", tokenAction, err)
	}
	ctx, cancel := context.WithTimeout(ctx, tokenWithin)
	defer cancel()
	request := acs.Call{
		Endpoint: t.url, Action: tokenAction, Version: tokenVersion,
		Query: acs.Params{"MessageType": t.kind, "QueueName": t.queue}, Time: t.now(), Nonce: acs.NewNonce(),
	}.SignV3(own.signingKey()).WithContext(ctx)
	body, err := exchange(t.client, request)
	if err != nil {
		return session{}, fmt.Errorf("%s: %w", tokenAction, err)
	}
	s, err := readQueueToken(body)
	if err != nil {
		return session{}, fmt.Errorf("%s: %w", tokenAction, err)
	}
	return s, nil
}

// readQueueToken decodes the answer of QueryTokenForMnsQueue. Its times are at UTC+8.
func readQueueToken(body []byte) (session, error) {
	var said struct {
		Code            string
		MessageTokenDTO struct {
			AccessKeyID     string `json:"AccessKeyId"`
			AccessKeySecret string
			SecurityToken   string
			ExpireTime      string
		}
	}
	if json.Unmarshal(body, &said) != nil {
		return session{}, errNoSession
	}
	if said.Code != codeOK {
		if !codeShape.MatchString(said.Code) {
			return session{}, errNoSession
		}
		return session{}, &refusal{http.StatusOK, said.Code}
	}
	dto := &said.MessageTokenDTO
	keys, err := newKeys(dto.AccessKeyID, dto.AccessKeySecret, dto.SecurityToken)
	expires := parseTime(dto.ExpireTime)
	if err != nil || expires.IsZero() {
		return session{}, errNoSession
	}
	return session{keys, expires}, nil
}
