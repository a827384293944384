package nodetest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/configs"
	"smppbridge/store"
)

var anyHash = regexp.MustCompile(`\$argon2[^"]*`)

// LastChange returns the lines that the newest policy version has removed and added.
func (s *System) LastChange() string {
	cur := s.Store.Policy()
	before, _ := s.Store.PolicyVersion(cur.Version - 1)
	var lines []string
	only := func(sign string, a, b []byte) {
		for line := range bytes.Lines(a) {
			if !bytes.Contains(b, line) {
				lines = append(lines, sign+anyHash.ReplaceAllString(strings.TrimSpace(string(line)), "HASH"))
			}
		}
	}
	only("-", before.Doc, cur.Doc)
	only("+", cur.Doc, before.Doc)
	return strings.Join(lines, "\n")
}

// PostPolicy submits a policy. Any status other than wantCode ends the test.
func PostPolicy(s *System, req adminapi.PolicyRequest, wantCode int) (change adminapi.PolicyChange, body string) {
	s.T.Helper()
	b, _ := json.Marshal(req)
	code, body := Request(s.T, http.MethodPost, "http://"+s.HTTPAddr.String()+"/v1/policy", string(b))
	if err := json.Unmarshal([]byte(body), &change); err != nil || code != wantCode {
		s.T.Fatalf("POST /v1/policy = %d %s, want %d", code, body, wantCode)
	}
	return change, body
}

// ReloadWith writes a policy file and triggers the same reload as SIGHUP.
func ReloadWith(s *System, doc string, follow bool) {
	s.T.Helper()
	dir := s.T.TempDir()
	for name, text := range map[string]string{"policy.yaml": doc, "node.yaml": fmt.Sprintf("policy: {follow: %t}\n", follow)} {
		Write(s.T, filepath.Join(dir, name), text)
	}
	if err := s.Reload(s.T.Context(), filepath.Join(dir, "node.yaml"), new(slog.LevelVar)); err != nil {
		s.T.Fatal(err)
	}
}

// SetBinds changes an account's bind limit through the admin API.
func SetBinds(s *System, account string, value int) {
	RootOf(s).Expect(200, fmt.Sprintf(`POST /v1/accounts/%s/settings {"settings":{"binds":"%d"}}`, account, value))
}

// PutPolicy commits doc unless it equals the current policy.
func (s *System) PutPolicy(ctx context.Context, doc []byte) error {
	cur := s.Store.Policy()
	if bytes.Equal(cur.Doc, doc) {
		return nil
	}
	return s.PolicyFile.Commit(ctx, &store.PutPolicy{Base: cur.Version, Doc: doc, Author: s.Opts.NodeID})
}

// TrialRequest returns a request to change the settings of two accounts, starting with a trial.
// During the trial, only the account "test" has its new settings. The failure rate of that
// account's messages decides whether the change is completed or undone.
func TrialRequest(s *System) adminapi.PolicyRequest {
	doc := strings.NewReplacer("binds: 5", "binds: 6", "daily_quota: 4", "daily_quota: 7").Replace(string(s.Opts.Policy))
	return adminapi.PolicyRequest{Document: doc, First: "test"}
}

// Watching makes a node follow the policy file at path.
func Watching(path string) func(*node.Options) {
	return func(o *node.Options) {
		o.Node.Policy = configs.NodePolicy{File: path, Follow: true, Watch: configs.Duration(10 * time.Millisecond)}
	}
}

// MountConfigMap writes a policy document to dir, imitating how Kubernetes updates a mounted
// ConfigMap. The files go into a new subdirectory, which then becomes the target of the symlink
// "..data".
func MountConfigMap(t *testing.T, dir, doc string) {
	t.Helper()
	data, err := os.MkdirTemp(dir, "..version")
	Want(t, "MkdirTemp error", err, nil)
	base, accounts, _ := strings.Cut(doc, "accounts:")
	for name, text := range map[string]string{"base.yaml": base, "accounts.yaml": "accounts:" + accounts} {
		Want(t, "WriteFile error", os.WriteFile(filepath.Join(data, name), []byte(text), 0o600), nil)
	}
	Want(t, "Symlink error", os.Symlink(filepath.Base(data), filepath.Join(dir, "..data_tmp")), nil)
	Want(t, "Rename error", os.Rename(filepath.Join(dir, "..data_tmp"), filepath.Join(dir, "..data")), nil)
}

// VersionAfterPolls makes a node poll its policy file n times, and returns the current policy
// version.
func VersionAfterPolls(s *System, n int) int {
	for range n {
		s.PolicyFile.Poll(s.T.Context())
	}
	s.Sync()
	return int(s.Store.Policy().Version)
}
