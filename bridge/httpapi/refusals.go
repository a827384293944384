package httpapi

import (
	"bytes"
	"cmp"
	"errors"
	"net"
	"net/http"
	"net/netip"

	"smppbridge/bridge/accept"
	"smppbridge/bridge/internal/earlyrefusal"
	"smppbridge/smpp"
)

// recordEarly shows the operator a refusal that comes before the login.
func recordEarly(r *http.Request, account, reason, detail string) {
	earlyrefusal.Record(r.Context(), earlyrefusal.Refusal{Account: account, From: peerOf(r), Reason: reason, Detail: detail})
}

// recordBadBody records a request whose body is too large or incomplete. If its password is right,
// it also counts as a refused message, which the journal keeps and the alerts see.
func (h *handler) recordBadBody(r *http.Request, code smpp.Status, detail string) {
	account, password, _ := r.BasicAuth()
	refused := earlyrefusal.Refusal{Account: account, From: peerOf(r), Reason: "body", Detail: detail}
	earlyrefusal.Record(r.Context(), refused)
	earlyrefusal.Log(r.Context(), refused) // also without an account, whose name may be in the unread part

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
	h.Acceptor.Refused(accept.Client{Account: c.Account, From: c.From}, "", &smpp.StatusError{Status: code, Err: errors.New(detail)})
}

// withoutCutField drops the last field from the beginning of a form. It could be half a password.
func withoutCutField(beginning []byte) []byte {
	if i := bytes.LastIndexByte(beginning, '&'); i >= 0 {
		return beginning[:i]
	}
	return beginning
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
