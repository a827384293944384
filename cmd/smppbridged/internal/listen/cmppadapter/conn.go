// Package cmppadapter lets an smpp.Server serve clients of CMPP 2.0 and 3.0.
//
// The layer wraps a connection. It turns each CMPP PDU that is read into one SMPP PDU (read.go),
// and each SMPP PDU that is written into one CMPP PDU (write.go). Windows, timers, limits and
// receipts therefore exist only once. The exception is the reports for the refused numbers of a
// group (rejected.go). The bridge reaches the layer through the interface in bridge/policy.
package cmppadapter

import (
	"bufio"
	"crypto/subtle"
	"net"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"smppbridge/cmd/internal/cmpp"
	"smppbridge/smpp"
)

// An Account holds the settings of an account that the layer needs.
type Account struct {
	BindType smpp.BindType
	Zone     *time.Location // of the times in reports
	Version  cmpp.Version   // replaces the version that a CONNECT names, unless it is 0
	Window   int            // limits the unanswered reports that the layer makes itself
}

// Accounts returns the settings of an account, also of an unknown one.
type Accounts func(systemID string) Account

// NewListener adds the layer to the connections of l.
func NewListener(l net.Listener, accounts Accounts) net.Listener { return &listener{l, accounts} }

type listener struct {
	net.Listener
	accounts Accounts
}

func (l *listener) Accept() (net.Conn, error) {
	below, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return newConn(below, l.accounts), nil
}

// A conn speaks CMPP below, and SMPP above.
type conn struct {
	net.Conn
	accounts Accounts

	// Only the session's reader uses these fields.
	in     *bufio.Reader
	pdu    []byte // the last translated PDU
	unread []byte // the rest of pdu
	ignore func(reason, detail string)

	// Only the session's writer uses these fields.
	partial []byte // the beginning of an SMPP PDU
	out     []byte // reused for the translated PDUs

	mu      sync.Mutex // guards the following fields
	version cmpp.Version
	login   *cmpp.Connect // the first CONNECT, or nil
	account Account       // as of the login
	proof   [16]byte      // the server's authenticator
	// Clients repeat sequence numbers, and start at 0. So each request gets a new number for SMPP.
	lastSeq  uint32
	requests map[uint32]*request // unanswered requests by that number
	newest   map[uint32]*request // the newest unwritten SUBMIT by the client's number
	held     map[*request]bool   // answered SUBMITs that wait for an earlier one
	rejected rejections
}

// A request is a CMPP request whose response has not been written.
type request struct {
	cmpp.Header
	result  uint32   // if not 0, the Result or Status of a refusal by the layer
	refusal error    // the reason for refusing a SUBMIT
	reports bool     // the refused numbers of a group get reports
	source  string   // the Src_Id for these reports
	answer  cmpp.Raw // the body of a QUERY's response

	failed []smpp.Unsuccess // the refused numbers of an accepted group

	// Some clients give all parts of a text one sequence number, and match the responses by their
	// order. These fields queue the SUBMITs that have the same number.
	waits bool     // the previous one has not been written
	next  *request // the following one
	id    cmpp.MsgID
	out   []byte // while held: the response, and the reports that must not overtake it
}

func newConn(below net.Conn, accounts Accounts) *conn {
	return &conn{
		Conn: below, accounts: accounts, in: bufio.NewReaderSize(below, cmpp.MaxPDU), version: cmpp.V2, ignore: func(string, string) {},
		requests: make(map[uint32]*request), newest: make(map[uint32]*request), held: make(map[*request]bool),
	}
}

// NetConn returns the connection below the layer.
func (c *conn) NetConn() net.Conn { return c.Conn }

// CMPPVersion returns "2.0" or "3.0".
func (c *conn) CMPPVersion() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.version.String()
}

// Authenticate reports whether the client's login proves the secret. It never checks the age of
// the login, because some clients send a constant time.
func (c *conn) Authenticate(secret string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	// Clients disagree on whether the filling zeros of a short account count.
	for _, account := range []string{c.login.Account, (c.login.Account + "\x00\x00\x00\x00\x00\x00")[:6]} {
		want := cmpp.Authenticator(account, secret, c.login.Timestamp)
		if subtle.ConstantTimeCompare(want[:], c.login.Authenticator[:]) == 1 {
			c.proof = c.login.ServerAuthenticator(c.version, secret)
			return true
		}
	}
	return false
}

// Refusal returns the layer's reason for refusing the submit_multi with this sequence_number, or
// nil.
func (c *conn) Refusal(seq uint32) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if r := c.requests[seq]; r != nil {
		return r.refusal
	}
	return nil
}

// Acknowledged reports whether the peer has acknowledged all output by TCP.
func (c *conn) Acknowledged() bool {
	below, all := c.Conn, false
	for {
		outer, ok := below.(interface{ NetConn() net.Conn })
		if !ok {
			break
		}
		below = outer.NetConn()
	}
	socket, ok := below.(syscall.Conn)
	if !ok {
		return false
	}
	raw, err := socket.SyscallConn()
	return err == nil && raw.Control(func(fd uintptr) {
		unacknowledged, err := unix.IoctlGetInt(int(fd), unix.TIOCOUTQ)
		all = err == nil && unacknowledged == 0
	}) == nil && all
}

// OnIgnored sets the function that counts the input that the layer ignores.
func (c *conn) OnIgnored(count func(reason, detail string)) { c.ignore = count }
