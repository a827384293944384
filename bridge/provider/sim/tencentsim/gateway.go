package tencentsim

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A call is a decoded API request. It combines the parameters of all API actions.
type call struct {
	AppID                            string `json:"SmsSdkAppId"`
	TemplateID                       string `json:"TemplateId"`
	SenderID                         string `json:"SenderId"`
	PhoneNumberSet, TemplateParamSet []string
	SignName, SessionContext         string
	PhoneNumber                      string
	BeginTime, EndTime               int64
	Limit, Offset, International     int

	action       string
	earlyReports []push // delivery reports to push before the API response
}

// actions describes the supported API actions. Each has a rate limit in calls per second, its
// parameter names and a handler. The handlers run while Server.mu is locked.
var actions = map[string]struct {
	rate               int
	required, optional string
	run                func(*Server, *call) object
}{
	"SendSms":                        {3000, "SmsSdkAppId TemplateId PhoneNumberSet", "SignName TemplateParamSet SessionContext SenderId ExtendCode", (*Server).send},
	"PullSmsSendStatus":              {100, "SmsSdkAppId Limit", "", (*Server).pullReports},
	"PullSmsReplyStatus":             {100, "SmsSdkAppId Limit", "", (*Server).pullReplies},
	"PullSmsSendStatusByPhoneNumber": {20, "SmsSdkAppId PhoneNumber BeginTime Limit Offset", "EndTime", (*Server).queryReports},
	"DescribeSendRecordList":         {20, "SmsSdkAppId PhoneNumber BeginTime", "EndTime Limit Offset", (*Server).listRecords},
	"DescribeSmsTemplateList":        {20, "International", "Limit Offset", (*Server).listTemplates},
	"DescribeSmsSignList":            {20, "International", "Limit Offset", (*Server).listSignatures},
}

var authorizationShape = regexp.MustCompile(`^TC3-HMAC-SHA256 Credential=([^/]+)/(\S+), SignedHeaders=(content-type;host\S*), Signature=(\w+)$`)

func (s *Server) serveAPI(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		_, _ = w.Write(envelope(failure("RequestSizeLimitExceeded")))
		return
	}
	c := &call{action: r.Header.Get("X-TC-Action")}
	code := s.authenticate(r, body)
	if code == "" {
		code = c.parse(r.Header, body)
	}
	if code == "" {
		code = s.admit(c)
	}
	if code != "" {
		_, _ = w.Write(envelope(failure(code)))
		return
	}
	s.answer(r.Context(), w, c)
}

// authenticate returns an error code, or "" if the signature is valid.
func (s *Server) authenticate(r *http.Request, body []byte) string {
	auth := authorizationShape.FindStringSubmatch(r.Header.Get("Authorization"))
	timestamp, err := strconv.ParseInt(r.Header.Get("X-TC-Timestamp"), 10, 64)
	switch {
	case auth == nil || err != nil:
		return "AuthFailure.InvalidAuthorization"
	case auth[1] != s.cfg.SecretID:
		return "AuthFailure.SecretIdNotFound"
	case s.cfg.Now().Sub(time.Unix(timestamp, 0)).Abs() > 5*time.Minute:
		return "AuthFailure.SignatureExpire"
	}
	scope, signedHeaders, signature := auth[2], auth[3], auth[4]
	r.Header.Set("Host", r.Host)
	var canonical bytes.Buffer
	fmt.Fprintf(&canonical, "%s\n/\n%s\n", r.Method, r.URL.RawQuery)
	for name := range strings.SplitSeq(signedHeaders, ";") {
		fmt.Fprintf(&canonical, "%s:%s\n", name, strings.ToLower(r.Header.Get(name)))
	}
	fmt.Fprintf(&canonical, "\n%s\n%x", signedHeaders, sha256.Sum256(body))
	date := time.Unix(timestamp, 0).UTC().Format(time.DateOnly)
	key := hmacOf(hmacOf(hmacOf([]byte("TC3"+s.cfg.SecretKey), date), "sms"), "tc3_request")
	want := hmacOf(key, fmt.Sprintf("TC3-HMAC-SHA256\n%d\n%s\n%x", timestamp, scope, sha256.Sum256(canonical.Bytes())))
	if scope != date+"/sms/tc3_request" || signature != hex.EncodeToString(want) {
		return "AuthFailure.SignatureFailure"
	}
	return ""
}

func hmacOf(key []byte, text string) []byte {
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(text))
	return mac.Sum(nil)
}

// parse decodes the request into c. It returns an error code, or "" if the parameters are valid
// for the action.
func (c *call) parse(h http.Header, body []byte) string {
	action, known := actions[c.action]
	var given object
	switch {
	case h.Get("X-TC-Version") != "2021-01-11":
		return "NoSuchVersion"
	case !known:
		return "InvalidAction"
	case json.Unmarshal(body, &given) != nil || json.Unmarshal(body, c) != nil:
		return "InvalidParameter"
	case h.Get("X-TC-Region") == "", slices.ContainsFunc(strings.Fields(action.required), func(name string) bool { return given[name] == nil }):
		return "MissingParameter"
	case c.Limit < 0 || c.Limit > 100:
		return "InvalidParameterValue.LimitVerifyFail"
	case c.Offset < 0:
		return "InvalidParameterValue.OffsetVerifyFail"
	}
	allowed := strings.Fields(action.required + " " + action.optional)
	for name := range given {
		if !slices.Contains(allowed, name) {
			return "UnknownParameter"
		}
	}
	return ""
}

// admit checks the application ID and the rate limit. It returns an error code, or "" if the
// call is allowed.
func (s *Server) admit(c *call) string {
	action := actions[c.action]
	if strings.Contains(action.required, "SmsSdkAppId") && c.AppID != s.cfg.AppID {
		return "UnauthorizedOperation.SmsSdkAppIdVerifyFail"
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if now := s.cfg.Now().Unix(); now != s.second {
		s.second = now
		clear(s.calls)
	}
	if s.calls[c.action]++; !s.cfg.NoLimits && s.calls[c.action] > action.rate {
		return "RequestLimitExceeded"
	}
	return ""
}

func failure(code string) object {
	return object{"Error": object{"Code": code, "Message": "The simulator refused the call."}}
}

func envelope(response object) []byte {
	response["RequestId"] = fmt.Sprintf("%08x-0000-4000-8000-abcd%08x", rand.Uint32(), rand.Uint32())
	return encode(object{"Response": response})
}
