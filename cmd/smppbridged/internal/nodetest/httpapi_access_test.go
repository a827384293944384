package nodetest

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
)

func TestHTTPWrongCredentialsLookAlike(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, devAccounts(t))
		anonymous := newApplication(s, "").send(plainSMS).is(401, 14)
		for _, app := range []application{{t, s, "test", ""}, {t, s, "test", "private"}, {t, s, "nobody", password}} {
			r := app.send(plainSMS).is(401, 14)
			Want(t, "body", r.body, anonymous.body)
			Want(t, "WWW-Authenticate offers Basic", strings.HasPrefix(r.header.Get("WWW-Authenticate"), "Basic "), true)
		}
		wantSMS(s, 0)
	})
}

func trustLoopbackProxy(o *node.Options) { o.API.Proxy.From = []string{"127.0.0.1"} }

// Five wrong passwords, also through a dialect, lock out the client's address for one second.
func TestHTTPLockoutBeginsAndEnds(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, devAccounts(t, "office, bind: {from: [192.0.2.7]}", "old, dialects: [key]"), addDialects, trustLoopbackProxy)
		app := newApplication(s, "test")
		newApplication(s, "office").send(plainSMS, "X-Forwarded-For: 192.0.2.7").is(200, 0) // The node trusts its proxy.
		const from = "X-Forwarded-For: 192.0.2.1"
		answer := s.callDialect("GET /sms.aspx?account=test&password=bad", "", strings.Split(from, ": ")...)
		Want(t, "answer of a dialect", answer, `401 {"code":14}`)
		for i := range 4 {
			application{t, s, "test", fmt.Sprint("bad", i)}.send(plainSMS, from).is(401, 14)
		}
		app.send(plainSMS, from).is(403, 13)
		s.Eventually("the lockout ends", func() bool { return app.send(plainSMS, from).status == 200 })
	})
}

// signatureHeaders returns the headers that authenticate a request to /api/sms/send with an
// HMAC.
func signatureHeaders(key, nonce string, at time.Time, body string) []string {
	secret, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(key, "whsec_"))
	mac := hmac.New(sha256.New, secret)
	fmt.Fprintf(mac, "%s.%d.POST %s\n%s", nonce, at.Unix(), smsSend, body)
	return []string{"webhook-id: " + nonce, fmt.Sprint("webhook-timestamp: ", at.Unix()),
		"webhook-signature: v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))}
}

func TestHTTPSignedRequests(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, devAccounts(t))
		var created struct{ Key string }
		s.mustRequest(http.MethodPost, "/v1/accounts/test/keys", "", http.StatusOK, &created)
		app := application{t, s, "test", ""}
		signed := signatureHeaders(created.Key, "private-1", time.Now(), plainSMS)
		id := app.send(plainSMS, signed...).id()
		Want(t, "id of the replayed request", app.send(plainSMS, signed...).id(), id)
		later := plainSMSWith(`"send_at":"` + chinaTimeIn(time.Hour) + `"`)
		scheduled := signatureHeaders(created.Key, "private-3", time.Now(), later)
		cancelled := app.send(later, scheduled...).id()
		newApplication(s, "test").cancel(cancelled).is(200, 0)
		Want(t, "id of a cancelled request's replay", app.send(later, scheduled...).id(), cancelled)
		late := app.send(plainSMS, signatureHeaders(created.Key, "private-2", time.Now().Add(-6*time.Minute), plainSMS)...).is(401, 14)
		Want(t, "the answer names the timestamp", strings.Contains(late.Message, "webhook-timestamp"), true)
		app.send(plainSMS[:20]+"1"+plainSMS[21:], signed...).is(401, 14) // A changed phone number makes the signature invalid.
		s.mustRequest(http.MethodDelete, "/v1/accounts/test/keys", "", http.StatusOK, nil)
		app.send(plainSMS, signed...).is(401, 14)
		wantSMS(s, 1)
		Want(t, "the log contains the key", strings.Contains(s.Logs.String(), created.Key), false)
	})
}
