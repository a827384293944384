package policy

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"

	"smppbridge/configs"
	"smppbridge/smpp"
)

// A Refusal is the reason why a bind is refused. The reason appears in metrics and logs. The
// ESME sees only the status.
//
// Clients treat ESME_RINVPASWD and ESME_RINVSYSID as permanent and do not reconnect. So
// temporary refusals use another status, usually the unspecific ESME_RBINDFAIL.
type Refusal struct {
	reason string
	status smpp.StatusError
}

func (r *Refusal) Error() string { return r.status.Error() }

// Unwrap returns the status that is sent to the ESME.
func (r *Refusal) Unwrap() error { return &r.status }

func refuse(reason string, st smpp.Status, err error) *Refusal {
	return &Refusal{reason: reason, status: smpp.StatusError{Status: st, Err: err}}
}

// The refusals are listed in the order of the checks. Cheap checks come before the password
// check.
//
// An unknown system_id has its own status, as the standard requires. This reveals which
// accounts exist, but the response time reveals that anyway.
var (
	RefusedNoPolicy      = refuse("no_policy", smpp.StatusSysErr, errors.New("no policy yet"))
	RefusedAddressLocked = refuse("address_locked", smpp.StatusBindFail, errors.New("address is locked out"))
	RefusedUnknown       = refuse("unknown_account", smpp.StatusInvSysID, ErrUnknownAccount)
	refusedFrom          = refuse("address", smpp.StatusBindFail, errors.New("address is not allowed by the account's bind.from"))
	refusedType          = refuse("type", smpp.StatusBindFail, errors.New("bind type is not allowed by the account's bind.types"))
	refusedSMPP          = refuse(refusedType.reason, smpp.StatusBindFail, errors.New("the account's protocol is cmpp, but the client uses the SMPP port"))
	refusedCMPP          = refuse(refusedType.reason, smpp.StatusBindFail, errors.New("the client uses the CMPP port, but the account's protocol is not cmpp"))
	refusedTLS           = refuse("tls", smpp.StatusBindFail, errors.New("account needs TLS"))
	refusedCertificate   = refuse("certificate", smpp.StatusBindFail, errors.New("client certificate is missing or not allowed"))
	RefusedPairLocked    = refuse("pair_locked", smpp.StatusBindFail, errors.New("account is locked out at this address"))
	RefusedAccountLocked = refuse("account_locked", smpp.StatusBindFail, errors.New("account is locked out at all unknown addresses"))
	RefusedPassword      = refuse("password", smpp.StatusInvPaswd, errors.New("wrong password"))
	RefusedLimit         = refuse("limit", smpp.StatusBindFail, errors.New("account has reached its bind limit"))
)

// These refusals apply only to signed HTTP requests.
var (
	RefusedSignature = refuse("request_signature", smpp.StatusInvPaswd, errors.New("no valid key of the account matches webhook-signature"))
	RefusedTimestamp = refuse(RefusedSignature.reason, smpp.StatusInvPaswd, errors.New("webhook-timestamp: want Unix seconds within 5 minutes of the node's clock"))
	RefusedNonce     = refuse(RefusedSignature.reason, smpp.StatusInvPaswd, errors.New(`webhook-id: want 1 to 64 letters, digits, "-", "_" and ":"`))
)

// refusedOther is the reason for a bind that was neither accepted nor refused. This happens if
// the ESME disconnects or a commit fails.
const refusedOther = "other"

// RefusalReasons lists every value that RefusalReason can return for a bind. The values are
// used as metric labels.
var RefusalReasons = []string{
	RefusedNoPolicy.reason, RefusedAddressLocked.reason, RefusedUnknown.reason, refusedFrom.reason, refusedType.reason,
	refusedTLS.reason, refusedCertificate.reason, RefusedPairLocked.reason, RefusedAccountLocked.reason,
	RefusedPassword.reason, RefusedLimit.reason, refusedOther,
}

// RefusalReason returns the reason of the Refusal in err, and "other" if err has none.
func RefusalReason(err error) string {
	if r, ok := errors.AsType[*Refusal](err); ok {
		return r.reason
	}
	return refusedOther
}

// An Access holds an account's "bind" settings in parsed form. They restrict which peers may
// bind.
type Access struct {
	types        []smpp.BindType // empty = all
	from         []netip.Prefix  // empty = any
	tls          string          // any, required or certificate
	certificates []string        // allowed names in the client certificate (empty = any)
	cmpp         bool            // the account binds only with CMPP
}

// bindTypes are the bind types by their names in the policy.
var bindTypes = map[string]smpp.BindType{
	"transmitter": smpp.Transmitter, "receiver": smpp.Receiver, "transceiver": smpp.Transceiver, configs.BindHTTP: bindHTTP,
}

// bindHTTP is the bind type of HTTP requests. No SMPP session has this type.
const bindHTTP = ^smpp.BindType(0)

// newAccess compiles an account's bind section.
func newAccess(c *configs.AccountBind) (Access, error) {
	a := Access{tls: c.TLS, certificates: c.Certificates}
	for _, name := range c.Types {
		t, ok := bindTypes[name]
		if !ok {
			return a, fmt.Errorf("bind type %q is not known", name)
		}
		a.types = append(a.types, t)
	}
	for _, s := range c.From {
		p, err := configs.ParseNetwork(s)
		if err != nil {
			return a, err
		}
		a.from = append(a.from, p)
	}
	return a, nil
}

func (a *Access) allows(t smpp.BindType) bool {
	return len(a.types) == 0 || slices.Contains(a.types, t)
}

// mayReceive reports whether the account may have a bind that gets deliver_sm.
func (a *Access) mayReceive() bool {
	return a.allows(smpp.Receiver) || a.allows(smpp.Transceiver)
}

// Check returns nil if p may bind, and otherwise the Refusal. It checks neither the password nor
// the number of binds.
func (a *Access) Check(p *Peer) error {
	switch {
	case len(a.from) > 0 && !slices.ContainsFunc(a.from, func(n netip.Prefix) bool { return n.Contains(p.Addr) }):
		return refusedFrom
	case p.cmpp && !a.cmpp:
		return refusedCMPP
	case a.cmpp && !p.cmpp && p.bind != bindHTTP:
		return refusedSMPP
	case !a.allows(p.bind):
		return refusedType
	case a.tls != "any" && p.tls == nil:
		return refusedTLS
	case a.tls == "certificate" && !a.hasCertificate(p.tls):
		return refusedCertificate
	}
	return nil
}

// ListsAddress reports whether the account's bind.from setting lists exactly this address. A
// network that contains the address does not count. A listed address may bind even during an
// account lockout for wrong passwords.
func (a *Access) ListsAddress(addr netip.Addr) bool {
	return slices.ContainsFunc(a.from, func(n netip.Prefix) bool { return n.IsSingleIP() && n.Addr() == addr })
}

// hasCertificate reports whether the client has a verified certificate with an allowed name.
// The account's bind.certificates setting lists these names.
func (a *Access) hasCertificate(c *tls.ConnectionState) bool {
	if len(c.VerifiedChains) == 0 || len(c.PeerCertificates) == 0 {
		return false
	}
	leaf := c.PeerCertificates[0]
	has := append([]string{leaf.Subject.CommonName}, leaf.DNSNames...)
	return len(a.certificates) == 0 || slices.ContainsFunc(a.certificates, func(want string) bool {
		return slices.ContainsFunc(has, func(name string) bool { return strings.EqualFold(name, want) })
	})
}

// A Peer describes the client of a session: its address, bind type and TLS state.
type Peer struct {
	Addr netip.Addr // zero if the session does not run over IP
	bind smpp.BindType
	tls  *tls.ConnectionState // nil = no TLS
	cmpp bool
}

// NewPeer returns the Peer of a session.
func NewPeer(s *smpp.Session) *Peer {
	p := &Peer{Addr: addrOf(s.RemoteAddr()), bind: s.BindType(), cmpp: LayerOf(s) != nil}
	if state, ok := s.TLS(); ok {
		p.tls = &state
	}
	return p
}

// NewHTTPPeer returns the Peer of an HTTP request. Such a peer has no client certificate.
func NewHTTPPeer(addr netip.Addr, encrypted bool) *Peer {
	p := &Peer{Addr: addr, bind: bindHTTP}
	if encrypted {
		p.tls = new(tls.ConnectionState)
	}
	return p
}

// addrOf returns the IP address of a net.Addr. It converts an IPv4-mapped IPv6 address to IPv4,
// and drops the zone of a link-local address.
func addrOf(a net.Addr) netip.Addr {
	if t, ok := a.(*net.TCPAddr); ok {
		return t.AddrPort().Addr().Unmap().WithZone("")
	}
	ap, err := netip.ParseAddrPort(a.String())
	if err != nil {
		return netip.Addr{}
	}
	return ap.Addr().Unmap().WithZone("")
}

// Network returns the address range that is locked out after repeated failed binds. The range
// is a single IPv4 address or an IPv6 /64, because one attacker can control a whole /64.
func (p *Peer) Network() netip.Prefix {
	n, err := p.Addr.Prefix(min(p.Addr.BitLen(), 64))
	if err != nil { // All peers without an IP address count as one network.
		return netip.Prefix{}
	}
	return n
}

// NetworkName formats a network for logs.
func NetworkName(n netip.Prefix) string {
	switch {
	case !n.IsValid():
		return "unknown"
	case n.IsSingleIP():
		return n.Addr().String()
	}
	return n.String()
}

// A CMPPLayer is a connection that translates CMPP to SMPP. The listener adds it, so no SMPP client
// can pass for one. The daemon's package cmppadapter implements it.
type CMPPLayer interface {
	// CMPPVersion returns "2.0" or "3.0".
	CMPPVersion() string
	// Authenticate reports whether the client's login proves the secret. If so, the response to
	// the login proves the same secret. Call it only during the bind.
	Authenticate(secret string) bool
	// Acknowledged reports whether the client's machine has acknowledged all output by TCP.
	Acknowledged() bool
	// OnIgnored sets the function that counts the input that the layer ignores. Call it only
	// during the bind.
	OnIgnored(count func(reason, detail string))
	// Refusal returns a *smpp.StatusError if the unanswered submit_multi with this
	// sequence_number stands for a submit that must be refused. Otherwise it returns nil.
	Refusal(seq uint32) error
}

// LayerOf returns the layer of s, or nil for an SMPP session.
func LayerOf(s *smpp.Session) CMPPLayer {
	c, _ := s.Conn().(CMPPLayer)
	return c
}
