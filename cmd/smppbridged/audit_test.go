package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store"
)

// auditLines formats each entry in a page of the audit log as "user|action|target|failure".
func auditLines(t *testing.T, body string) (lines []string) {
	t.Helper()
	var page adminapi.Audit
	if err := json.Unmarshal([]byte(body), &page); err != nil {
		t.Fatalf("cannot parse the audit log %s: %v", body, err)
	}
	for _, e := range page.Entries {
		lines = append(lines, e.By+"|"+e.Action+"|"+e.Target+"|"+e.Failed)
	}
	return lines
}

// The first cluster version cannot store audit entries. Admin requests must still succeed on
// that version. After the upgrade to the latest version, their audit entries are stored and
// survive a restart.
func TestAuditLogAcrossUpgrade(t *testing.T) {
	t.Parallel()
	s := startSystem(t, func(o *options) { o.Cluster.HoldVersion = true })
	for _, version := range []uint64{store.FirstReleaseVersion, store.Version} {
		s.eventually("the cluster reaches the expected version", func() bool { return s.store.ClusterVersion() == version })
		for _, r := range [][2]string{{http.MethodPost, "/v1/resume"}, {http.MethodGet, "/v1/cluster/snapshot"}, {http.MethodGet, "/v1/audit"}} {
			if code, _ := request(t, r[0], "http://"+s.httpAddr.String()+r[1], ""); code != http.StatusOK {
				t.Errorf("version %d, %s: status = %d, want 200", version, r, code)
			}
		}
		s.stop()
		s.opts.Cluster.HoldVersion = false
		s.start()
	}
	_, body := request(t, http.MethodGet, "http://"+s.httpAddr.String()+"/v1/audit", "")
	want := []string{"[anonymous]|POST resume||", "[anonymous]|GET cluster/snapshot||"}
	if got := auditLines(t, body); !slices.Equal(got, want) {
		t.Errorf("entries = %q, want %q", got, want)
	}
}

func TestAuditLogNamesUsers(t *testing.T) {
	t.Parallel()
	s := startSystem(t)
	s.eventually("the cluster reaches the expected version", func() bool { return s.store.ClusterVersion() == store.Version })
	var secrets struct{ Secret, Token any } // generated password and login token, saved from the responses
	ask := func(method, path, body string) string {
		req, _ := http.NewRequest(method, "http://"+s.httpAddr.String()+path, strings.NewReader(body))
		req.Header.Set("Authorization", fmt.Sprint("Bearer ", secrets.Token))
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		answer, _ := io.ReadAll(resp.Body)
		_ = json.Unmarshal(answer, &secrets)
		return string(answer)
	}
	ask("POST", "/v1/users", `{"name":"duty1","role":"admin"}`)
	// The user has not logged in yet. The node refuses this request and writes no audit entry.
	ask("POST", "/v1/pause", "")
	ask("POST", "/v1/login", fmt.Sprintf(`{"name":"duty1","password":%q}`, secrets.Secret))
	ask("POST", "/v1/resume", `{"by":"duty2"}`)
	ask("POST", "/v1/login", `{"name":"duty1","password":"wrong"}`)
	ask("POST", "/v1/login", fmt.Sprintf(`{"name":%q,"password":"duty1"}`, secrets.Secret))
	want := []string{
		"[anonymous]|POST users|name=duty1 role=admin|", "duty1|login||", "duty1|POST resume||",
		"[duty1]|login||401 Unauthorized", "[unknown]|login||401 Unauthorized",
	}
	if got := auditLines(t, ask("GET", "/v1/audit", "")); !slices.Equal(got, want) {
		t.Errorf("entries = %q, want %q", got, want)
	}
}

func TestAuditLogHasVersionsFromFollowedFile(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := startSystem(t, watching(dir))
	s.eventually("the cluster reaches the expected version", func() bool { return s.store.ClusterVersion() == store.Version })
	doc := string(s.opts.Policy)
	var entries []string
	check := func(event string) {
		t.Helper()
		entries = append(entries, fmt.Sprintf("[file on n1]|apply policy file|version=%d|", len(entries)+1))
		if got := auditLines(t, userAt(t, s.httpAddr.String()).expect(200, "GET /v1/audit").body); !slices.Equal(got, entries) {
			t.Errorf("entries after %s = %q, want %q", event, got, entries)
		}
	}
	check("the first start")
	mountConfigMap(t, dir, strings.Replace(doc, "burst: 5", "burst: 6", 1))
	versionAfterPolls(s, 4)
	check("a change of the watched file")
	reloadWith(s, doc+"# edited\n", true)
	reloadWith(s, doc+"# edited\n", true)
	check("two SIGHUPs")
	s.restart()
	check("a restart with another file")
}
