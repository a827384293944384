package httpapi

import (
	"cmp"
	"errors"
	"net"
	"net/http"
	"net/netip"

	"smppbridge/bridge/accept"
	"smppbridge/bridge/httpapi/earlyrefusal"
	"smppbridge/smpp"
)

// recordEarly shows the operator a refusal that comes before the login.
func (h *handler) recordEarly(r *http.Request, account, reason, detail string) {
	h.Refusals.Record(r.Context(), earlyrefusal.Refusal{Account: account, From: peerOf(r), Reason: reason, Detail: detail})
}

// recordPath records a request for an unknown path. The path could hold a key, so it is not shown.
func (h *handler) recordPath(r *http.Request) {
	h.Refusals.Record(r.Context(), earlyrefusal.Refusal{
		Account: namedAccount(r), From: peerOf(r), Routine: r.Method == http.MethodGet || isProbe(r),
		Reason: "path", Detail: "neither the API nor a dialect of the policy has the path",
	})
}

// recordMethod records a request whose path allows only other methods.
func (h *handler) recordMethod(r *http.Request, account, allowed string) {
	h.Refusals.Record(r.Context(), earlyrefusal.Refusal{
		Account: account, From: peerOf(r), Routine: isProbe(r),
		Reason: "method", Detail: "this path allows only " + allowed,
	})
}

// isProbe reports whether r has a method that health checks use, and senders do not.
func isProbe(r *http.Request) bool {
	return r.Method == http.MethodHead || r.Method == http.MethodOptions
}

// recordBadBody records a request whose body is too large or incomplete. If its password is right,
// each number in the body's beginning also counts as a refused message, which the journal keeps and
// the alerts see.
func (h *handler) recordBadBody(r *http.Request, phones []string, code smpp.Status, detail string) {
	account, password, _ := r.BasicAuth()
	h.recordEarly(r, account, "body", detail)

	// A failed login counts towards a lockout, so a login is tried only if it was read whole.
	hasLogin := password != "" && h.Policy.Load().Accounts[account] != nil
	signed := r.Header.Get("Webhook-Signature") != ""
	tooLarge := code == smpp.StatusInvCmdLen
	if !hasLogin || signed || !tooLarge {
		return
	}
	c, err := h.Authenticate(r, nil)
	if err != nil {
		return
	}
	if c.Done != nil {
		defer c.Done()
	}
	if len(phones) > 0 {
		phones[len(phones)-1] = "" // It may be cut.
	}
	h.countRefused(accept.Client{Account: c.Account, From: c.From}, phones, &smpp.StatusError{Status: code, Err: errors.New(detail)})
}

// countRefused records a refusal for each number of a request, or one if it has no readable number.
func (h *handler) countRefused(client accept.Client, phones []string, err error) {
	if len(phones) == 0 {
		phones = []string{""}
	}
	for _, phone := range phones {
		h.Acceptor.Refused(client, phone, err)
	}
}

// namedAccount returns the account of a request whose dialect is not known.
func namedAccount(r *http.Request) string {
	account, _, _ := r.BasicAuth()
	query := r.URL.Query()
	return cmp.Or(account, query.Get("account"), query.Get("username"), query.Get("user"))
}

func peerOf(r *http.Request) net.Addr {
	peer, _ := netip.ParseAddrPort(r.RemoteAddr) // The listener has only TCP addresses.
	return net.TCPAddrFromAddrPort(peer)
}
