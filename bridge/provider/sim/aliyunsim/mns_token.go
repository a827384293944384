package aliyunsim

import (
	"encoding/json"
	"fmt"
	"sync"
	"time"
)

// actionToken has the same API version on both sites.
const actionToken = "QueryTokenForMnsQueue"

// The API action QueryTokenForMnsQueue accepts these values as its MessageType. MNS is Alibaba
// Cloud's message queue service.
const (
	kindReports = "SmsReport"
	kindGlobe   = "GlobeSmsReport"
	kindUp      = "SmsUp"
)

// An mnsToken holds the temporary credentials that QueryTokenForMnsQueue issued for one queue.
type mnsToken struct {
	secret, token string
	queue         *mnsQueue
	expires       time.Time
}

// mnsTokens maps AccessKey IDs to the issued credentials.
type mnsTokens struct {
	mu    sync.Mutex
	byID  map[string]mnsToken // guarded by mu
	given int                 // guarded by mu
}

// issue creates new credentials. Older credentials stay valid until they expire.
func (t *mnsTokens) issue(q *mnsQueue, nonce string, expires time.Time) (id string, given mnsToken) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.byID == nil {
		t.byID = map[string]mnsToken{}
	}
	t.given++
	id = fmt.Sprintf("STS.sim%d", t.given)
	given = mnsToken{secret: "secret-" + nonce, token: "token-" + nonce, queue: q, expires: expires}
	t.byID[id] = given
	return id, given
}

func (t *mnsTokens) find(id string) (mnsToken, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	found, ok := t.byID[id]
	return found, ok
}

// RevokeQueueTokens invalidates all issued queue credentials, to simulate a change of
// permissions.
func (s *Server) RevokeQueueTokens() {
	s.tokens.mu.Lock()
	defer s.tokens.mu.Unlock()
	clear(s.tokens.byID)
}

// queryTokenForMnsQueue issues temporary credentials for one of the account's message queues.
// Times in the response are in UTC+8. At Alibaba Cloud, this action belongs to a separate API
// (Dybaseapi) with its own endpoint.
func (s *Server) queryTokenForMnsQueue(c *call) (answer, *apiError) {
	q := s.queues[c.get("QueueName")]
	if q == nil || q.account != c.account || q.kind != c.get("MessageType") {
		return answer{}, businessError("isp.RAM_PERMISSION_DENY", "没有访问权限")
	}
	now := s.now()
	id, given := s.tokens.issue(q, s.ids.request(), now.Add(s.cfg.Queues.TokenFor))
	type dto struct {
		AccessKeyID     string `json:"AccessKeyId"`
		AccessKeySecret string
		SecurityToken   string
		CreateTime      string
		ExpireTime      string
	}
	body, err := json.Marshal(struct {
		Code, Message   string
		RequestID       string `json:"RequestId"`
		MessageTokenDTO dto
	}{codeOK, codeOK, c.id, dto{id, given.secret, given.token,
		beijing(now).Format(timeFormat), beijing(given.expires).Format(timeFormat)}})
	if err != nil { // Encoding strings cannot fail.
		return answer{}, businessError("isp.SYSTEM_ERROR", err.Error())
	}
	return answer{status: 200, body: body, code: codeOK}, nil
}
