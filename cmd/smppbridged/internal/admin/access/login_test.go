package access

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/configs"
	"smppbridge/store"
)

var errNoEntry = errors.New("the entry is not committed")

// A lostAuditor has lost the majority just after the token was stored.
type lostAuditor struct {
	Auditor
	failed int
}

func (*lostAuditor) Login(context.Context, string, string) error { return errNoEntry }
func (a *lostAuditor) LoginFailed(string, string)                { a.failed++ }

func newGuard(t *testing.T, a Auditor) *Guard {
	c := clustertest.New(t, 1, func(*cluster.Config) {})
	c.Eventually("the latest cluster version", func() bool { return c.Store(0).ClusterVersion() == store.Version })
	g := NewGuard(configs.HTTP{}, nil, nil)
	g.NoLogin = true
	g.Attach(c.Store(0), c.Node(0), time.Now, func() bool { return false })
	g.Audit = a
	return g
}

func TestLockedLoginIsAudited(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		audit := &lostAuditor{}
		g, r := newGuard(t, audit), Request{Request: httptest.NewRequest(http.MethodPost, "/v1/login", nil)}
		tries := 0
		clustertest.Eventually(t, "a lock", func() bool {
			tries++
			_, err := g.LogIn(r, adminapi.LoginRequest{Name: "duty", Password: "wrong"})
			return errors.Is(err, errLocked)
		})
		if audit.failed != tries {
			t.Errorf("%d of %d failed logins are audited", audit.failed, tries)
		}
	})
}

func TestNoLoginWithoutItsAuditEntry(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		g, w := newGuard(t, &lostAuditor{}), httptest.NewRecorder()
		login, err := g.issue(w, httptest.NewRequest(http.MethodPost, "/v1/login", nil), token{Name: "duty"}, func(t *table) error {
			return t.update("duty", update{role: adminapi.Admin}, time.Now())
		})
		if cookie := w.Header().Get("Set-Cookie"); !errors.Is(err, errNoEntry) || login.Token+cookie != "" {
			t.Errorf("login = %+v, cookie = %q, error = %v; want only the audit log's error", login, cookie, err)
		}
	})
}

func requestWith(token string) Request {
	r := httptest.NewRequest(http.MethodPost, "/v1/users", nil)
	r.RemoteAddr, r.Header["Authorization"] = "127.0.0.1:1", []string{"Bearer " + token}
	return Request{r, httptest.NewRecorder()}
}

// The guard reads its clock after it has checked a password. An admin resets the password just then.
func TestResetPasswordBeatsARequestWithTheOldOne(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		g, r := newGuard(t, nil), requestWith("")
		s := g.state.Load()
		other := &state{store: s.store, cluster: s.cluster, now: time.Now, changing: make(chan struct{}, 1)}
		set := func(hash string) {
			_, _ = other.change(t.Context(), func(t *table) error { t.Users["duty"] = user{Role: adminapi.Admin, Password: hash}; return nil })
		}
		race := func() {
			set(daemontest.HashOf(t, "old"))
			s.now = func() time.Time { s.now = time.Now; set(noPassword); return time.Now() }
		}
		race()
		_, loginErr := g.LogIn(r, adminapi.LoginRequest{Name: "duty", Password: "old"})
		race()
		r.Request = r.WithContext(WithCaller(t.Context(), Caller{Name: "duty", LoggedIn: true}))
		if _, err := g.ChangePassword(r, adminapi.PasswordRequest{Old: "old", New: "twelve chars"}); !errors.Is(err, errPassword) || !errors.Is(loginErr, errPassword) {
			t.Errorf("errors of the login and of the change = %v and %v, want a wrong password", loginErr, err)
		}
	})
}

func TestTokensEndOnTime(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		g, now := newGuard(t, nil), int64(1e9)
		s := g.state.Load()
		s.now = func() time.Time { return time.Unix(now, 0) }
		cron, _ := g.AddUser(requestWith(""), adminapi.UserRequest{Name: "cron", Role: "admin", Token: true})
		r := requestWith(cron.Secret)
		brief, _ := g.AddUser(r, adminapi.UserRequest{Name: "brief", Role: "view", Token: true, Expires: "1s"})
		duty, _ := g.AddUser(r, adminapi.UserRequest{Name: "duty", Role: "operate"})
		login, err := g.LogIn(r, adminapi.LoginRequest{Name: "duty", Password: duty.Secret})
		if want := (adminapi.Login{Name: "duty", Role: "operate", Token: login.Token, Expires: time.Unix(1e9+12*3600, 0).UTC()}); !reflect.DeepEqual(login, want) {
			t.Fatalf("login = %+v, %v; want %+v", login, err, want)
		}
		if first := g.firstExpiry(); first != 1e9+1 || cron.Expires.Unix() != 1e9+365*86400 || len(duty.Secret) != 16 {
			t.Errorf("first expiry = %f, users = %+v and %+v; want 1 s, one year and a password of 16 characters", first, cron, duty)
		}
		stored, _ := s.store.Records(space, "", 9)
		for secret, seconds := range map[string]int64{brief.Secret: 1, login.Token: 12 * 3600, cron.Secret: 365 * 86400} {
			if len(stored) != 1 || strings.Contains(string(stored[0].Value), secret) {
				t.Errorf("stored records = %v, want one record without the token", stored)
			}
			for age, want := range map[int64]bool{seconds - 1: true, seconds: false} {
				now = 1e9 + age
				if c, err := g.Identify(requestWith(secret).Request, adminapi.View); c.LoggedIn != want {
					t.Errorf("a token for %d s after %d s: logged in = %t, %v; want %t", seconds, age, c.LoggedIn, err, want)
				}
			}
		}
		now = 2e9
		if users, err := s.change(t.Context(), func(*table) error { return nil }); err != nil || len(users.Tokens) != 2 {
			t.Errorf("table after a leap of the clock = %+v, %v; want only the tokens of the two scripts", users, err)
		}
	})
}
