// Package acs builds signed requests for Alibaba Cloud's RPC APIs, such as Dysmsapi and STS.
// TestRequestsEqualTheSDKs in package aliyun compares the requests with those of the official SDK.
package acs

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha1"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode/utf8"
)

const algorithmV3 = "ACS3-HMAC-SHA256"

// A Key is an AccessKey. Token is set only for temporary credentials. Never log a Key.
type Key struct{ ID, Secret, Token string }

// Params maps the names of parameters to their values.
type Params map[string]string

// A Call is one call of an API action.
type Call struct {
	Endpoint        *url.URL // scheme and host, with the path "/"
	Action, Version string
	Query           Params // parameters in the URL
	Form            Params // parameters in the body
	Time            time.Time
	Nonce           string // unique for each request; see NewNonce
}

// NewNonce returns a random value for Call.Nonce.
func NewNonce() string {
	var b [16]byte
	_, _ = rand.Read(b[:]) // never fails
	return hex.EncodeToString(b[:])
}

// SignV3 returns a POST request that is signed with ACS3-HMAC-SHA256.
func (c Call) SignV3(key Key) *http.Request {
	query, body := c.Query.encode(), c.Form.encode()
	req, bodyHash := c.request(query, body), hexSHA256([]byte(body))
	h := req.Header
	h["accept"] = []string{"application/json"}
	h["x-acs-content-sha256"] = []string{bodyHash}
	h["x-acs-date"] = []string{c.timestamp()}
	h["x-acs-signature-nonce"] = []string{c.Nonce}
	if key.Token != "" {
		h["x-acs-accesskey-id"] = []string{key.ID}
		h["x-acs-security-token"] = []string{key.Token}
	}
	canonical := appendAll(make([]byte, 0, 1024), "POST\n/\n", escapeSpaces(query), "\n")
	canonical, names := appendSignedHeaders(canonical, req)
	canonical = appendAll(canonical, "\n", names, "\n", bodyHash)
	mac := hmac.New(sha256.New, []byte(key.Secret))
	mac.Write([]byte(algorithmV3 + "\n" + hexSHA256(canonical)))
	h["Authorization"] = []string{algorithmV3 + " Credential=" + key.ID + ",SignedHeaders=" + names +
		",Signature=" + hex.EncodeToString(mac.Sum(nil))}
	return req
}

// appendSignedHeaders appends one line for each header that the signature covers. It also returns
// the names of these headers, separated by semicolons.
func appendSignedHeaders(b []byte, req *http.Request) ([]byte, string) {
	names := append(make([]string, 0, 16), "host")
	for name := range req.Header {
		if name == "content-type" || strings.HasPrefix(name, "x-acs-") {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	for _, name := range names {
		value := req.Host
		if name != "host" {
			value = req.Header[name][0]
		}
		b = appendAll(b, name, ":", value, "\n")
	}
	return b, strings.Join(names, ";")
}

// SignV1 returns a POST request with the older RPC signature, which uses HMAC-SHA1.
func (c Call) SignV1(key Key) *http.Request {
	query := Params{
		"Action": c.Action, "Version": c.Version, "Format": "json", "Timestamp": c.timestamp(),
		"AccessKeyId": key.ID, "SignatureMethod": "HMAC-SHA1", "SignatureVersion": "1.0", "SignatureNonce": c.Nonce,
	}
	if key.Token != "" {
		query["SecurityToken"] = key.Token
	}
	maps.Copy(query, c.Query)
	signed := maps.Clone(query)
	maps.Copy(signed, c.Form)
	mac := hmac.New(sha1.New, []byte(key.Secret+"&"))
	mac.Write([]byte("POST&%2F&" + url.QueryEscape(escapeSpaces(signed.encode()))))
	query["Signature"] = base64.StdEncoding.EncodeToString(mac.Sum(nil))
	return c.request(query.encode(), c.Form.encode())
}

// request returns an unsigned request. Header names are spelled as the SDK spells them.
func (c Call) request(query, body string) *http.Request {
	target := *c.Endpoint
	target.RawQuery = query
	req := &http.Request{Method: http.MethodPost, URL: &target, Host: target.Host, Header: http.Header{
		"User-Agent": {"smppbridge"}, "x-acs-action": {c.Action}, "x-acs-version": {c.Version},
	}}
	if body != "" {
		req.Header["content-type"] = []string{"application/x-www-form-urlencoded"}
		req.ContentLength = int64(len(body))
		// GetBody lets net/http retry the request if a connection fails before any byte was
		// written.
		req.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(body)), nil }
		req.Body, _ = req.GetBody()
	}
	return req
}

func (c Call) timestamp() string { return c.Time.UTC().Format(time.RFC3339) }

// encode returns the URL encoding of the parameters, sorted by name.
func (p Params) encode() string {
	names := slices.AppendSeq(make([]string, 0, 16), maps.Keys(p))
	slices.Sort(names)
	b := make([]byte, 0, 512)
	for _, name := range names {
		value := p[name]
		if !utf8.ValidString(value) {
			value = string([]rune(value)) // replaces each invalid byte with U+FFFD, like the SDK
		}
		b = appendAll(b, "&", url.QueryEscape(name), "=", url.QueryEscape(value))
	}
	return strings.TrimPrefix(string(b), "&")
}

// escapeSpaces replaces "+" with "%20" in an encoded query, as the signature algorithms
// require.
func escapeSpaces(query string) string { return strings.ReplaceAll(query, "+", "%20") }

func hexSHA256(b []byte) string {
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:])
}

func appendAll(b []byte, parts ...string) []byte {
	for _, part := range parts {
		b = append(b, part...)
	}
	return b
}
