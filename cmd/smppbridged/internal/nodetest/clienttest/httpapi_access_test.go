package clienttest

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestHTTPWrongCredentialsLookAlike(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, DevAccounts(t))
		anonymous := NewApplication(s, "").Send(PlainSMS).Is(401, 14)
		for _, app := range []Application{{T: t, Node: s, Account: "test", Password: ""}, {T: t, Node: s, Account: "test", Password: "private"}, {T: t, Node: s, Account: "nobody", Password: Password}} {
			r := app.Send(PlainSMS).Is(401, 14)
			Want(t, "body", r.Body, anonymous.Body)
			Want(t, "WWW-Authenticate offers Basic", strings.HasPrefix(r.Header.Get("WWW-Authenticate"), "Basic "), true)
		}
		WantSMS(s, 0)
	})
}

func trustLoopbackProxy(o *node.Options) { o.API.Proxy.From = []string{"127.0.0.1"} }

// Five wrong passwords, also through a dialect, lock out the client's address for one second.
func TestHTTPLockoutBeginsAndEnds(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, DevAccounts(t, "office, bind: {from: [192.0.2.7]}", "old, dialects: [key]"), AddDialects, trustLoopbackProxy)
		app := NewApplication(s, "test")
		NewApplication(s, "office").Send(PlainSMS, "X-Forwarded-For: 192.0.2.7").Is(200, 0) // The node trusts its proxy.
		const from = "X-Forwarded-For: 192.0.2.1"
		answer := s.CallDialect("GET /sms.aspx?account=test&password=bad", "", strings.Split(from, ": ")...)
		Want(t, "answer of a dialect", answer, `401 {"code":14}`)
		for i := range 4 {
			Application{T: t, Node: s, Account: "test", Password: fmt.Sprint("bad", i)}.Send(PlainSMS, from).Is(401, 14)
		}
		app.Send(PlainSMS, from).Is(403, 13)
		s.Eventually("the lockout ends", func() bool { return app.Send(PlainSMS, from).Status == 200 })
	})
}

// signatureHeaders returns the headers that authenticate a request to /api/sms/send with an
// HMAC.
func signatureHeaders(key, nonce string, at time.Time, body string) []string {
	secret, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(key, "whsec_"))
	mac := hmac.New(sha256.New, secret)
	fmt.Fprintf(mac, "%s.%d.POST %s\n%s", nonce, at.Unix(), SMSSend, body)
	return []string{"webhook-id: " + nonce, fmt.Sprint("webhook-timestamp: ", at.Unix()),
		"webhook-signature: v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))}
}

func TestHTTPSignedRequests(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, DevAccounts(t))
		var created struct{ Key string }
		s.MustRequest(http.MethodPost, "/v1/accounts/test/keys", "", http.StatusOK, &created)
		app := Application{T: t, Node: s, Account: "test", Password: ""}
		signed := signatureHeaders(created.Key, "private-1", time.Now(), PlainSMS)
		id := app.Send(PlainSMS, signed...).ID()
		Want(t, "id of the replayed request", app.Send(PlainSMS, signed...).ID(), id)
		later := PlainSMSWith(`"send_at":"` + chinaTimeIn(time.Hour) + `"`)
		scheduled := signatureHeaders(created.Key, "private-3", time.Now(), later)
		cancelled := app.Send(later, scheduled...).ID()
		NewApplication(s, "test").Cancel(cancelled).Is(200, 0)
		Want(t, "id of a cancelled request's replay", app.Send(later, scheduled...).ID(), cancelled)
		late := app.Send(PlainSMS, signatureHeaders(created.Key, "private-2", time.Now().Add(-6*time.Minute), PlainSMS)...).Is(401, 14)
		Want(t, "the answer names the timestamp", strings.Contains(late.Message, "webhook-timestamp"), true)
		app.Send(PlainSMS[:20]+"1"+PlainSMS[21:], signed...).Is(401, 14) // A changed phone number makes the signature invalid.
		s.MustRequest(http.MethodDelete, "/v1/accounts/test/keys", "", http.StatusOK, nil)
		app.Send(PlainSMS, signed...).Is(401, 14)
		WantSMS(s, 1)
		Want(t, "the log contains the key", strings.Contains(s.Logs.String(), created.Key), false)
	})
}
