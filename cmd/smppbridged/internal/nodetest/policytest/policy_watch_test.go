package policytest

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/cmd/internal/adminapi"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

func TestThreeWatchingNodesMakeOneVersion(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		dir := t.TempDir()
		nodes := StartThree(t, Watching(dir)).Nodes
		a, b := nodes[0], nodes[1]
		withBurst := func(n string) string { return strings.Replace(string(a.Opts.Policy), "burst: 5", "burst: "+n, 1) }
		MountConfigMap(t, dir, withBurst("6"))
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		done := make(chan bool, len(nodes))
		for _, s := range nodes {
			go func() { s.ReloadOn(ctx, nil, "", nil); done <- true }()
		}
		a.Eventually("a new version", func() bool { return a.Store.Policy().Version > 1 })
		cancel()
		for range nodes {
			<-done
		}
		for _, s := range nodes {
			Want(t, "policy version after one change", VersionAfterPolls(s, 2), 2)
		}
		before := string(a.Store.Policy().Doc)
		MountConfigMap(t, dir, withBurst("7"))
		Want(t, "policy version after one poll", VersionAfterPolls(a, 1), 2)
		Want(t, "policy version after two polls", VersionAfterPolls(a, 1), 3)
		PostPolicy(a, adminapi.PolicyRequest{Document: before}, http.StatusOK)
		Want(t, "policy version after a rollback", VersionAfterPolls(a, 2), 4)
		Want(t, "policy version after the second node has polled", VersionAfterPolls(b, 2), 4)
		MountConfigMap(t, dir, withBurst("many"))
		Want(t, "policy version with an invalid file", VersionAfterPolls(b, 4), 4)
		Want(t, "logged errors", strings.Count(b.Logs.String(), "accounts.yaml:4: "), 1)
		Want(t, "metric for an invalid file", testutil.ToFloat64(b.PolicyFile.Blocked), 1.0)
		for i, burst := range []string{"8", "7"} {
			MountConfigMap(t, dir, withBurst(burst))
			Want(t, "policy version with burst "+burst, VersionAfterPolls(b, 2), 5+i)
		}
		a.Sync()
		Want(t, "policy version after the first node has seen its file again", VersionAfterPolls(a, 2), 6)
		for i, burst := range []string{"8", "9"} {
			MountConfigMap(t, dir, withBurst(burst))
			Want(t, "policy version after the nodes took turns", VersionAfterPolls(nodes[i], 2), 7+i)
		}
	})
}

func TestWatchedChangeWaitsForMessages(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "policy.yaml")
		s := StartSystem(t, Watching(file))
		id := s.Bind("test", smpp.Transceiver).MustSubmit(Phone, "private: later", func(m *smpp.SubmitSM) { m.ScheduleDeliveryTime = "000000003000000R" })
		s.Opts.Policy = []byte(strings.Replace(string(s.Opts.Policy), "system_id: test", "system_id: shop", 1))
		Want(t, "WriteFile error", os.WriteFile(file, s.Opts.Policy, 0o600), nil)
		Want(t, "policy version while message "+id+" waits", VersionAfterPolls(s, 3), 1)
		Want(t, "the reload is refused", s.PolicyFile.Reload(t.Context(), s.Opts.Node.Policy) != nil, true)
		s.Restart()
		Want(t, "policy version after a restart", VersionAfterPolls(s, 3), 1)
		Want(t, "metric for a blocked policy change", testutil.ToFloat64(s.PolicyFile.Blocked), 1.0)
		code, body := Request(t, http.MethodPost, "http://"+s.HTTPAddr.String()+"/v1/cancel", `{"account":"test"}`)
		Want(t, "status of cancel: "+body, code, http.StatusOK)
		Want(t, "policy version after the waiting message was cancelled", VersionAfterPolls(s, 1), 2)
		Want(t, "metric for a blocked policy change", testutil.ToFloat64(s.PolicyFile.Blocked), 0.0)
	})
}

func TestWatchingNodeNamesASkippedFileOnce(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		dir := t.TempDir()
		Want(t, "WriteFile error", os.WriteFile(filepath.Join(dir, "early.yml"), nil, 0o600), nil)
		s := StartSystem(t, Watching(dir))
		warnings := func(name string) int { return strings.Count(s.Logs.String(), name+" is not part of the policy") }
		Want(t, "warnings at the start", warnings("early.yml"), 1)
		Want(t, "WriteFile error", os.WriteFile(filepath.Join(dir, "all.yaml"), s.Opts.Policy, 0o600), nil)
		Want(t, "WriteFile error", os.WriteFile(filepath.Join(dir, "late.yml"), []byte("accounts: [{system_id: stray}]"), 0o600), nil)
		VersionAfterPolls(s, 3)
		Want(t, "the policy has the skipped account", strings.Contains(string(s.Store.Policy().Doc), "stray"), false)
		Want(t, "warnings after three polls", [2]int{warnings("early.yml"), warnings("late.yml")}, [2]int{1, 1})
		Want(t, "Reload error", s.PolicyFile.Reload(t.Context(), s.Opts.Node.Policy), nil)
		Want(t, "warnings after a reload", warnings("late.yml"), 2)
	})
}
