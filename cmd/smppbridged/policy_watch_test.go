package main

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/configs"
	"smppbridge/smpp"
)

func watching(path string) func(*node.Options) {
	return func(o *node.Options) {
		o.Node.Policy = configs.NodePolicy{File: path, Follow: true, Watch: configs.Duration(10 * time.Millisecond)}
	}
}

// mountConfigMap writes a policy document to dir, imitating how Kubernetes updates a mounted
// ConfigMap. The files go into a new subdirectory, which then becomes the target of the symlink
// "..data".
func mountConfigMap(t *testing.T, dir, doc string) {
	t.Helper()
	data, err := os.MkdirTemp(dir, "..version")
	want(t, "MkdirTemp error", err, nil)
	base, accounts, _ := strings.Cut(doc, "accounts:")
	for name, text := range map[string]string{"base.yaml": base, "accounts.yaml": "accounts:" + accounts} {
		want(t, "WriteFile error", os.WriteFile(filepath.Join(data, name), []byte(text), 0o600), nil)
	}
	want(t, "Symlink error", os.Symlink(filepath.Base(data), filepath.Join(dir, "..data_tmp")), nil)
	want(t, "Rename error", os.Rename(filepath.Join(dir, "..data_tmp"), filepath.Join(dir, "..data")), nil)
}

// versionAfterPolls makes a node poll its policy file n times, and returns the current policy
// version.
func versionAfterPolls(s *system, n int) int {
	for range n {
		s.PolicyFile.Poll(s.t.Context())
	}
	s.sync()
	return int(s.Store.Policy().Version)
}

func TestThreeWatchingNodesMakeOneVersion(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		dir := t.TempDir()
		nodes := startThree(t, watching(dir)).nodes
		a, b := nodes[0], nodes[1]
		withBurst := func(n string) string { return strings.Replace(string(a.opts.Policy), "burst: 5", "burst: "+n, 1) }
		mountConfigMap(t, dir, withBurst("6"))
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		done := make(chan bool, len(nodes))
		for _, s := range nodes {
			go func() { s.ReloadOn(ctx, nil, "", nil); done <- true }()
		}
		a.eventually("a new version", func() bool { return a.Store.Policy().Version > 1 })
		cancel()
		for range nodes {
			<-done
		}
		for _, s := range nodes {
			want(t, "policy version after one change", versionAfterPolls(s, 2), 2)
		}
		before := string(a.Store.Policy().Doc)
		mountConfigMap(t, dir, withBurst("7"))
		want(t, "policy version after one poll", versionAfterPolls(a, 1), 2)
		want(t, "policy version after two polls", versionAfterPolls(a, 1), 3)
		postPolicy(a, adminapi.PolicyRequest{Document: before}, http.StatusOK)
		want(t, "policy version after a rollback", versionAfterPolls(a, 2), 4)
		want(t, "policy version after the second node has polled", versionAfterPolls(b, 2), 4)
		mountConfigMap(t, dir, withBurst("many"))
		want(t, "policy version with an invalid file", versionAfterPolls(b, 4), 4)
		want(t, "logged errors", strings.Count(b.logs.String(), "accounts.yaml:4: "), 1)
		want(t, "metric for an invalid file", testutil.ToFloat64(b.PolicyFile.Blocked), 1.0)
		for i, burst := range []string{"8", "7"} {
			mountConfigMap(t, dir, withBurst(burst))
			want(t, "policy version with burst "+burst, versionAfterPolls(b, 2), 5+i)
		}
		a.sync()
		want(t, "policy version after the first node has seen its file again", versionAfterPolls(a, 2), 6)
		for i, burst := range []string{"8", "9"} {
			mountConfigMap(t, dir, withBurst(burst))
			want(t, "policy version after the nodes took turns", versionAfterPolls(nodes[i], 2), 7+i)
		}
	})
}

func TestWatchedChangeWaitsForMessages(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "policy.yaml")
		s := startSystem(t, watching(file))
		id := s.bind("test", smpp.Transceiver).mustSubmit(phone, "private: later", func(m *smpp.SubmitSM) { m.ScheduleDeliveryTime = "000000003000000R" })
		s.opts.Policy = []byte(strings.Replace(string(s.opts.Policy), "system_id: test", "system_id: shop", 1))
		want(t, "WriteFile error", os.WriteFile(file, s.opts.Policy, 0o600), nil)
		want(t, "policy version while message "+id+" waits", versionAfterPolls(s, 3), 1)
		want(t, "the reload is refused", s.PolicyFile.Reload(t.Context(), s.opts.Node.Policy) != nil, true)
		s.restart()
		want(t, "policy version after a restart", versionAfterPolls(s, 3), 1)
		want(t, "metric for a blocked policy change", testutil.ToFloat64(s.PolicyFile.Blocked), 1.0)
		code, body := request(t, http.MethodPost, "http://"+s.HTTPAddr.String()+"/v1/cancel", `{"account":"test"}`)
		want(t, "status of cancel: "+body, code, http.StatusOK)
		want(t, "policy version after the waiting message was cancelled", versionAfterPolls(s, 1), 2)
		want(t, "metric for a blocked policy change", testutil.ToFloat64(s.PolicyFile.Blocked), 0.0)
	})
}
