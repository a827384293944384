package access

import (
	"crypto/hmac"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"smppbridge/bridge/accountkey"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/ref"
)

// maxSkew is the maximum difference between a request's timestamp and this node's clock.
const maxSkew = 5 * time.Minute

// A signature holds the three headers of a signed request. It is zero for other requests.
type signature struct {
	nonce     string
	timestamp string // Unix seconds
	values    string // one or more signatures, separated by spaces
}

func signatureOf(r *http.Request) signature {
	return signature{r.Header.Get("Webhook-Id"), r.Header.Get("Webhook-Timestamp"), r.Header.Get("Webhook-Signature")}
}

// verify returns nil if the request has a recent signature from one of the keys. It checks the
// HMAC before the timestamp and the nonce, so a client without a valid key learns nothing from
// the error.
func (s signature) verify(r *http.Request, body []byte, keys []accountkey.Key, now time.Time) error {
	payload := append([]byte(r.Method+" "+r.URL.RequestURI()+"\n"), body...)
	if !slices.ContainsFunc(keys, func(k accountkey.Key) bool { return s.contains(k.Sign(s.nonce, s.timestamp, payload)) }) {
		return policy.RefusedSignature
	}
	seconds, err := strconv.ParseInt(s.timestamp, 10, 64)
	if err != nil || seconds < now.Add(-maxSkew).Unix() || seconds > now.Add(maxSkew).Unix() {
		return policy.RefusedTimestamp
	}
	if !ref.Valid(s.nonce) { // dots separate the signed fields, so a nonce must not contain one
		return policy.RefusedNonce
	}
	return nil
}

func (s signature) contains(want string) bool {
	return slices.ContainsFunc(strings.Fields(s.values), func(got string) bool { return hmac.Equal([]byte(got), []byte(want)) })
}
