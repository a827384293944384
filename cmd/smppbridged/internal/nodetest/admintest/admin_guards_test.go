package admintest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

// An endlessBody is a JSON string without an end. It counts the bytes that were read.
type endlessBody struct{ read int64 }

func (b *endlessBody) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = 'x'
	}
	if b.read == 0 && len(p) > 0 {
		p[0] = '"'
	}
	if b.read += int64(len(p)); b.read > 64<<20 {
		return len(p), io.EOF
	}
	return len(p), nil
}

func TestEveryAdminOperationLimitsItsBodyFirst(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		for _, op := range adminapi.Specs() {
			// The value is the number of bytes that the node may read for a Content-Length.
			lengths := map[int64]int64{op.MaxBody + 1: 0}
			if op.In != nil {
				lengths[-1] = op.MaxBody + 1
			}
			for length, mayRead := range lengths {
				body, w := new(endlessBody), httptest.NewRecorder()
				path := op.Path(nil, slices.Repeat([]string{"x"}, strings.Count(op.Pattern, "{"))...)
				r := httptest.NewRequestWithContext(t.Context(), op.Method(), "http://127.0.0.1"+path, body)
				r.ContentLength, r.RemoteAddr = length, "127.0.0.1:1"
				s.AdminHandler().ServeHTTP(w, r)
				if w.Code != http.StatusRequestEntityTooLarge || body.read > mayRead {
					t.Errorf("%s with Content-Length %d: status %d after %d bytes, want 413 after at most %d", op.Pattern, length, w.Code, body.read, mayRead)
				}
			}
		}
	})
}

func TestLimitsOfAdminRequests(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		root := RootOf(StartSystem(t))
		for line, limit := range map[string]int{
			"GET /v1/optouts?account=test&limit=%d":           10_000,
			`POST /v1/loglevel {"level":"info","seconds":%d}`: 24 * 3600,
		} {
			root.Expect(400, fmt.Sprintf(line, limit+1), fmt.Sprintf(line, -1))
			root.Expect(200, fmt.Sprintf(line, limit))
		}
		for extra, status := range []int{200, 400} {
			root.Expect(status, `POST /v1/dead-numbers {"account":"test","remove":[`+strings.Repeat(`"13800138000",`, 99+extra)+`"13800138001"]}`)
			root.Expect(status, `POST /v1/accounts/test/test {"phone":"13800138000","template":"SMS_100000003","params":{"content":"a"},"ref":"`+strings.Repeat("x", 40+extra)+`"}`)
			secret := strings.Repeat("x", 64+extra)
			root.Expect(status, `POST /v1/accounts {"account":"901234","protocol":"cmpp","secret":"`+secret+`"}`)
			root.Expect(status, `PUT /v1/accounts/901234/cmpp-secret {"secret":"`+secret+`"}`)
		}
		root.Expect(400, `POST /v1/cluster/join {"node":"n2","addr":"127.0.0.1:0"}`, `POST /v1/cluster/remove {"node":"n2","addr":"127.0.0.1:1"}`)
	})
}

func (s *apiSite) auditEntries() []adminapi.AuditEntry {
	return answerTo[adminapi.Audit](s, "admin", "GET /v1/audit").Entries
}

// needsAuditEntry deliberately duplicates the table in package adminapi.
func needsAuditEntry(request string) bool {
	private := regexp.MustCompile(`(?i)full=true|"unmasked":true|/journal/days/|/snapshot|/trace/file|/unmatched`)
	reads := regexp.MustCompile(`GET |dry_run|/explain|/count|/find|/refused|/kept/list`)
	return private.MatchString(request) || !reads.MatchString(request)
}

func TestSearchesByPhoneAndRefusalsAreAuditedOnceAMinute(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startAPISite(t)
		s.addUsers()
		s.expect(202, "admin", `POST /v1/trace {"number":"PHONE","unmasked":true}`)
		s.expect(200, "admin", "DELETE /v1/trace")
		newRoute, _ := json.Marshal(adminapi.PolicyRequest{Document: strings.Replace(string(s.Opts.Policy), "127.0.0.1", "localhost", 1)})
		for i, tt := range []struct {
			role, request string
			status        int
			want          string
		}{
			{"view", `POST /v1/messages/find {"phone":"1380***8000"}`, 200, "POST messages/find|phone=138****8000|"},
			{"view", `POST /v1/messages/count {"phone":"PHONE"}`, 200, "POST messages/count|phone=" + Phone[:3] + "****" + Phone[7:] + "|"},
			{"view", `POST /v1/messages/refused {"phone":"1380***8000"}`, 200, "POST messages/refused|phone=138****8000|"},
			{"view", `POST /messages q=13800138000`, 0, "POST messages/"},
			{"view", `DELETE /v1/brakes/account/test`, 403, "DELETE brakes/{kind}/{name}|kind=account name=test needs=operate|403 Forbidden"},
			{"view", `POST /pause`, 403, "POST /pause|needs=operate|403 Forbidden"},
			{"view", `GET /v1/incoming?full=true`, 403, "GET incoming|full=true|403 Forbidden"},
			{"operate", `POST /v1/trace {"unmasked":true}`, 403, "POST trace|unmasked=true|403 Forbidden"},
			{"operate", `GET /v1/trace/file`, 403, "GET trace/file||403 Forbidden"},
			{"operate", `POST /v1/policy ` + string(newRoute), 403, "POST policy||403 Forbidden"},
		} {
			user := fmt.Sprint("user", i)
			s.tokens[user] = answerTo[adminapi.User](s, "admin", fmt.Sprintf(`POST /v1/users {"name":%q,"role":%q,"token":true}`, user, tt.role)).Secret
			first := s.Cluster.Now().Unix() / 60
			for range 4 {
				if resp, body := s.send(user, tt.request, "Content-Type: application/x-www-form-urlencoded"); tt.status != 0 && resp.StatusCode != tt.status {
					t.Errorf("%.60s: response = %d %.200s, want %d", tt.request, resp.StatusCode, body, tt.status)
				}
			}
			minutes := int(s.Cluster.Now().Unix()/60 - first + 1)
			got := auditLines(t, string(s.expect(200, "admin", "GET /v1/audit?by="+user)))
			if len(got) == 0 || len(got) > minutes || !strings.HasPrefix(got[0], user+"|"+tt.want) {
				t.Errorf("%.60s: entries = %q, want %q once in each of %d minutes", tt.request, got, tt.want, minutes)
			}
		}
	})
}

func TestViewSeesNoWholeNumberInReasons(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startAPISite(t)
		const number = "13912345678"
		for _, pause := range []string{`"account","name":"otp"`, `"template","name":"SMS_100000001"`, `"prefix","name":"otp:+234"`} {
			s.expect(200, "none", `POST /v1/brakes {"kind":`+pause+`,"by":"`+number+`","reason":"投诉`+number+`"}`)
		}
		s.addUsers()
		change, _ := json.Marshal(adminapi.PolicyRequest{Document: string(s.Opts.Policy) + "# new\n", Reason: "for " + number})
		s.expect(200, "operate", "POST /v1/policy "+string(change))
		requests := []string{"GET /", "GET /accounts", "GET /accounts/otp", "GET /templates/SMS_100000001", "GET /policy", "GET /policy?version=2"}
		for _, call := range adminCalls {
			if call.role == "view" && strings.HasPrefix(call.request, "GET ") {
				requests = append(requests, call.request)
			}
		}
		for _, request := range requests {
			if _, body := s.send("view", request); strings.Contains(string(body), number) {
				t.Errorf("%s shows the whole number to the role view", request)
			}
		}
		for _, request := range []string{"GET /v1/brakes", "GET /v1/policy/history"} {
			if !strings.Contains(string(s.expect(200, "operate", request)), number) {
				t.Errorf("%s hides the number from the role operate", request)
			}
		}
	})
}

func TestAccountsNamedLikePathsCanBeShownAndResumed(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startAPISite(t)
		doc := string(s.Opts.Policy)
		names := []string{".", "..", "/", "a/../b", "%2e%2e", "?#"}
		for _, name := range names {
			doc = strings.Replace(doc, "accounts:\n", fmt.Sprintf("accounts:\n  - {system_id: %q, password_hash: %q, sign_name: 阿里云测试}\n", name, s.PolicyInUse.Load().Accounts[0].PasswordHash), 1)
		}
		PostPolicy(s.System, adminapi.PolicyRequest{Document: doc}, http.StatusOK)
		for _, name := range names {
			for _, request := range []string{
				fmt.Sprintf(`POST /v1/brakes {"kind":"account","name":%q}`, name),
				"GET " + adminapi.GetAccount.Path(nil, name),
				"GET /accounts/" + adminapi.Segment(name),
				"DELETE " + adminapi.ReleasePause.Path(nil, "account", name),
			} {
				if resp, body := s.send("none", request); resp.StatusCode != http.StatusOK {
					t.Errorf("%s: response = %d %.100s, want 200", request, resp.StatusCode, body)
				}
			}
			entries := s.auditEntries()
			Want(t, "target of the resumption", entries[len(entries)-1].Target, "kind=account name="+name)
		}
	})
}
