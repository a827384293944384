package access

import (
	"errors"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"smppbridge/bridge/feature/accountkey"
	"smppbridge/bridge/httpapi"
	"smppbridge/bridge/httpapi/earlyrefusal"
	"smppbridge/bridge/observe/refusal"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/session"
	"smppbridge/bridge/state"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// These refusal reasons are specific to the Guard. Package policy defines the other reasons.
const (
	reasonPlain     = "plain_http"
	reasonCrossSite = "cross_site"
	reasonAnonymous = "no_credentials"
	reasonWindow    = "session_window"
)

// The caller and the operator both get these texts.
const (
	plainHTTP  = "plain HTTP is not allowed from this address; see api.tls and api.insecure in the node's configuration"
	otherSite  = "requests from a page of another site are not allowed"
	windowFull = "the account has too many unanswered requests (session.window)"
)

// wrongCredentials is deliberately vague, so that a caller cannot learn which credential is
// wrong.
const wrongCredentials = "the account, password or signature is wrong"

// A Guard authenticates the requests of one node.
type Guard struct {
	node     *state.Node
	sessions *session.Registry
	early    *earlyrefusal.Recorder
	proxies  Proxies
	insecure bool
	sites    http.CrossOriginProtection
	refused  *prometheus.CounterVec
	warned   atomic.Int64 // the minute of the last warning about plain HTTP

	mu   sync.Mutex
	open map[string]int // number of unanswered requests by system_id, guarded by mu
}

// NewGuard returns a Guard with the node's settings. reg may be nil.
func NewGuard(node *state.Node, sessions *session.Registry, early *earlyrefusal.Recorder, cfg configs.API, reg prometheus.Registerer) *Guard {
	g := &Guard{node: node, sessions: sessions, early: early, proxies: cfg.Proxy.Networks(), insecure: cfg.Insecure, open: make(map[string]int)}
	g.refused = promauto.With(reg).NewCounterVec(prometheus.CounterOpts{
		Name: "smppbridge_api_access_refused_total", Help: "Requests to the HTTP API that failed an access check, by reason."}, []string{"reason"})
	for _, reason := range slices.Concat(policy.RefusalReasons, []string{policy.RefusalReason(policy.RefusedSignature), reasonPlain, reasonCrossSite, reasonAnonymous, reasonWindow}) {
		g.refused.WithLabelValues(reason)
	}
	return g
}

// Authenticate identifies the caller, or returns an [*httpapi.Error]. The policy setting
// session.window limits an account's unanswered requests. This request counts as unanswered
// until Caller.Done is called.
func (g *Guard) Authenticate(r *http.Request, body []byte) (httpapi.Caller, error) {
	client, sig := g.proxies.ClientOf(r), signatureOf(r)
	signed := sig != signature{}
	account, password, ok := r.BasicAuth()
	from := net.TCPAddrFromAddrPort(client.Addr)
	hasOtherScheme := !ok && r.Header.Get("Authorization") != ""
	anonymous := account == "" && !signed && !hasOtherScheme
	record := func(reason, detail string) {
		awaitsChallenge := reason == reasonAnonymous && anonymous
		routine := awaitsChallenge || reason == reasonPlain // The latter has its own warning.
		g.early.Record(r.Context(), earlyrefusal.Refusal{Account: account, From: from, Reason: reason, Detail: detail, Routine: routine})
	}
	switch {
	case client.Exposed && !g.insecure:
		g.warnPlain(client)
		g.sessions.RefusedUnchecked(account, client.Addr.Addr())
		record(reasonPlain, plainHTTP)
		return g.refuse(reasonPlain, smpp.StatusBindFail, plainHTTP)
	case g.crossSite(r):
		record(reasonCrossSite, otherSite)
		return g.refuse(reasonCrossSite, smpp.StatusBindFail, otherSite)
	// Missing credentials do not count as a failed login. Many clients send credentials only
	// after a 401 response.
	case !ok || password == "" && !signed:
		record(reasonAnonymous, "the request has no password")
		return g.refuse(reasonAnonymous, smpp.StatusInvPaswd, wrongCredentials)
	}
	req := session.Request{
		Peer: policy.NewHTTPPeer(client.Addr.Addr(), client.Encrypted), From: from,
		SystemID: account, Password: password,
	}
	if signed {
		req.Signature = func() error {
			now := g.node.Now()
			return sig.verify(r, body, accountkey.Valid(g.node.Store, account, now), now)
		}
	}
	acct, err := g.sessions.Authenticate(r.Context(), req)
	if err != nil {
		code, message := answerFor(err)
		return g.refuse(policy.RefusalReason(err), code, message)
	}
	if !g.acquire(acct) {
		record(reasonWindow, windowFull)
		return g.refuse(reasonWindow, smpp.StatusMsgQFul, windowFull)
	}
	return httpapi.Caller{Account: acct.SystemID, From: req.From, Nonce: sig.nonce, SignedAt: sig.time(), Done: func() { g.release(acct) }}, nil
}

// warnPlain logs at most one line a minute. Many callers do not show the answer to anyone.
func (g *Guard) warnPlain(c Client) {
	if minute := g.node.Now().Unix() / 60; g.warned.Swap(minute) != minute {
		g.node.Log.Warn("plain HTTP from another host is refused; set api.tls, api.proxy.from or api.insecure", "remote", c.Addr.Addr())
	}
}

// crossSite reports whether a browser sent r on behalf of another website.
// CrossOriginProtection allows all GET requests, so crossSite presents every request to it as a
// POST.
func (g *Guard) crossSite(r *http.Request) bool {
	if r.Method != http.MethodPost {
		r = &http.Request{Method: http.MethodPost, URL: r.URL, Host: r.Host, Header: r.Header}
	}
	return g.sites.Check(r) != nil
}

// answerFor converts an authentication error to the error code and message for the HTTP
// response.
func answerFor(err error) (code smpp.Status, message string) {
	switch code = smpp.StatusOf(err, smpp.StatusSysErr); {
	case code == smpp.StatusBindFail, errors.Is(err, policy.RefusedTimestamp), errors.Is(err, policy.RefusedNonce):
		return code, refusal.Detail(err)
	case code == smpp.StatusInvPaswd, code == smpp.StatusInvSysID:
		return smpp.StatusInvPaswd, wrongCredentials
	}
	return smpp.StatusSysErr, "the node cannot check credentials now"
}

func (g *Guard) refuse(reason string, code smpp.Status, message string) (httpapi.Caller, error) {
	g.refused.WithLabelValues(reason).Inc()
	return httpapi.Caller{}, &httpapi.Error{Code: code, Message: message}
}

// acquire counts one more unanswered request for the account. It returns false if the account
// has already reached its limit, session.window.
func (g *Guard) acquire(acct *policy.Account) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.open[acct.SystemID] >= acct.Session.Window {
		return false
	}
	g.open[acct.SystemID]++
	return true
}

func (g *Guard) release(acct *policy.Account) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.open[acct.SystemID]--; g.open[acct.SystemID] == 0 {
		delete(g.open, acct.SystemID)
	}
}
