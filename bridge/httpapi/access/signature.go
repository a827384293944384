package access

import (
	"crypto/hmac"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"smppbridge/bridge/feature/accountkey"
	"smppbridge/bridge/feature/ref"
	"smppbridge/bridge/policy"
)

// maxSkew is the maximum difference between a request's timestamp and this node's clock.
const maxSkew = 5 * time.Minute

// A signature holds the three authentication headers of a signed request. It is zero for an
// unsigned request.
type signature struct {
	nonce     string
	timestamp string // Unix seconds
	values    string // one or more signatures, separated by spaces
}

func signatureOf(r *http.Request) signature {
	return signature{r.Header.Get("Webhook-Id"), r.Header.Get("Webhook-Timestamp"), r.Header.Get("Webhook-Signature")}
}

// verify returns nil if the request was recently signed with one of the keys. The HMAC is
// checked first, so that a client without a valid key learns nothing from the error.
func (s signature) verify(r *http.Request, body []byte, keys []accountkey.Key, now time.Time) error {
	payload := append([]byte(r.Method+" "+r.URL.RequestURI()+"\n"), body...)
	if !slices.ContainsFunc(keys, func(k accountkey.Key) bool { return s.contains(k.Sign(s.nonce, s.timestamp, payload)) }) {
		return policy.RefusedSignature
	}
	seconds, err := strconv.ParseInt(s.timestamp, 10, 64)
	if err != nil || seconds < now.Add(-maxSkew).Unix() || seconds > now.Add(maxSkew).Unix() {
		return policy.RefusedTimestamp
	}
	// Dots separate the fields of the signed text, so the nonce must not contain a dot.
	if !ref.Valid(s.nonce) {
		return policy.RefusedNonce
	}
	return nil
}

// time returns the timestamp of a verified signature, or the zero time for an unsigned request.
func (s signature) time() time.Time {
	if s.timestamp == "" {
		return time.Time{}
	}
	seconds, _ := strconv.ParseInt(s.timestamp, 10, 64)
	return time.Unix(seconds, 0)
}

func (s signature) contains(want string) bool {
	return slices.ContainsFunc(strings.Fields(s.values), func(got string) bool { return hmac.Equal([]byte(got), []byte(want)) })
}
