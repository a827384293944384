package nodetest

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/cmpp"
	"smppbridge/cmd/smppbridged/internal/node"
)

// CMPPSecret is the shared secret of the accounts of [StartCMPP].
const CMPPSecret = "888888"

// CMPPAccounts opens the CMPP port and adds accounts, each given as its system_id and more keys.
func CMPPAccounts(accounts ...string) func(*node.Options) {
	return func(o *node.Options) {
		o.CMPP.Listen = "127.0.0.1:0"
		for _, a := range accounts {
			o.Policy = fmt.Appendf(o.Policy, "  - {protocol: cmpp, binds: 50, sign_name: 阿里云测试, system_id: %s}\n", a)
		}
	}
}

// StartCMPP starts a node with [CMPPAccounts], and sets their secrets.
func StartCMPP(t *testing.T, accounts []string, change ...func(*node.Options)) *System {
	s := StartSystem(t, append(change, CMPPAccounts(accounts...))...)
	for _, a := range accounts {
		id, _, _ := strings.Cut(a, ",")
		s.SetSecret(strings.Trim(id, `"`), `{"secret":"`+CMPPSecret+`"}`)
	}
	return s
}

// SetSecret sets an account's CMPP secret with the given request body.
func (s *System) SetSecret(account, body string) {
	s.T.Helper()
	s.MustRequest(http.MethodPut, "/v1/accounts/"+account+"/cmpp-secret", body, http.StatusOK, nil)
}

// Shows waits until the answer of the admin API has all the parts.
func (s *System) Shows(path string, parts ...string) {
	s.T.Helper()
	for _, part := range parts {
		s.Eventually(path+" shows "+part, func() bool {
			_, body := s.Admin(http.MethodGet, path)
			return strings.Contains(body, part)
		})
	}
}

// A CMPPClient keeps the DELIVERs that it gets.
type CMPPClient struct {
	*cmpp.Client
	T       *testing.T
	Reports []cmpp.Deliver
	Texts   []cmpp.Deliver
}

// DialCMPP connects without logging in.
func DialCMPP(t *testing.T, addr string, v cmpp.Version) *CMPPClient {
	t.Helper()
	conn, err := Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	Want(t, "error of SetDeadline", conn.SetDeadline(time.Now().Add(2*WaitTimeout)), nil)
	return &CMPPClient{Client: cmpp.NewClient(conn, v), T: t}
}

// Login returns a CMPP client that is logged in with [CMPPSecret].
func (s *System) Login(v cmpp.Version, account string) *CMPPClient {
	s.T.Helper()
	c := DialCMPP(s.T, s.CMPPAddr.String(), v)
	c.Must(c.Login(account, CMPPSecret))
	return c
}

// Must ends the test if err is not nil.
func (c *CMPPClient) Must(err error) {
	c.T.Helper()
	if err != nil {
		c.T.Fatal(err)
	}
}

// Exchange sends octets, and returns the next PDU.
func (c *CMPPClient) Exchange(pdu []byte) (cmpp.Header, []byte) {
	c.T.Helper()
	_, err := c.Write(pdu)
	c.Must(err)
	h, body, err := cmpp.Read(c.In)
	c.Must(err)
	return h, body
}

// PDU encodes a PDU in the client's protocol version.
func (c *CMPPClient) PDU(id cmpp.Command, body cmpp.Body) []byte {
	return cmpp.Append(nil, c.Version, cmpp.Header{Command: id}, body)
}

// Take reads a response or a DELIVER.
func (c *CMPPClient) Take() (*cmpp.Response, error) {
	_, body, err := c.Next()
	if d, ok := body.(*cmpp.Deliver); ok && d.Report != nil {
		c.Reports = append(c.Reports, *d)
	} else if ok {
		c.Texts = append(c.Texts, *d)
	}
	resp, _ := body.(*cmpp.Response)
	return resp, err
}

// Until reads PDUs until done reports true.
func (c *CMPPClient) Until(done func() bool) {
	c.T.Helper()
	for !done() {
		_, err := c.Take()
		c.Must(err)
	}
}

// Submit sends a SUBMIT and returns the next response.
func (c *CMPPClient) Submit(m cmpp.Body) cmpp.Response {
	c.T.Helper()
	_, err := c.Request(cmpp.SubmitID, m)
	var resp *cmpp.Response
	for err == nil && resp == nil {
		resp, err = c.Take()
	}
	c.Must(err)
	return *resp
}

// Accepts submits m and returns its Msg_Id. A refusal ends the test.
func (c *CMPPClient) Accepts(m cmpp.Body) cmpp.MsgID {
	c.T.Helper()
	resp := c.Submit(m)
	if resp.Result != 0 || resp.ID == 0 {
		c.T.Fatalf("SUBMIT_RESP = %+v, want the Result 0 and a Msg_Id", resp)
	}
	return resp.ID
}

// Report waits for the report of the number at a position of a group.
func (c *CMPPClient) Report(id cmpp.MsgID, position int, phone string) *cmpp.Report {
	c.T.Helper()
	if c.Version == cmpp.V3 {
		id += cmpp.MsgID(position)
	}
	i := -1
	c.Until(func() bool {
		i = slices.IndexFunc(c.Reports, func(d cmpp.Deliver) bool { return d.Report.ID == id && d.Report.Phone == phone })
		return i >= 0
	})
	if d := c.Reports[i]; d.Dest != "10690000" || d.Phone != phone || d.ID == id || len(d.Report.Done) != 10 {
		c.T.Errorf("DELIVER = %+v with %+v", d, d.Report)
	}
	return c.Reports[i].Report
}

// CMPPSubmit returns a SUBMIT that requests receipts.
func CMPPSubmit(text string, to ...string) *cmpp.Submit {
	return &cmpp.Submit{Registered: 1, Source: "10690000", Numbers: to, Text: text}
}

// CMPPNumbers returns n consecutive phone numbers with the prefix.
func CMPPNumbers(prefix string, n int) (list []string) {
	for i := range n {
		list = append(list, fmt.Sprintf("%s%0*d", prefix, 11-len(prefix), i))
	}
	return list
}
