package policytest

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/observe/refusal"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

func quickTrials(o *node.Options) { o.TrialEvery = 50 * time.Millisecond }

func runningTrial(s *System) *adminapi.Trial {
	s.T.Helper()
	return Decoded[adminapi.TrialStatus](s, "/v1/policy/trial").Trial
}

func awaitTrialResults(s *System, results, failures int64) {
	s.T.Helper()
	s.Eventually("the results of the trial", func() bool {
		t := runningTrial(s)
		return t != nil && t.Current == adminapi.TrialResults{Results: results, Failures: failures}
	})
}

// awaitTrialEnd waits for policy version 3, which the end of the trial creates. That version
// must equal doc. The policy history and the audit log must both contain the given reason.
func awaitTrialEnd(s *System, doc, reason string) {
	s.T.Helper()
	s.Eventually("the end of the trial", func() bool { return s.Store.Policy().Version == 3 })
	Want(s.T, "document after the trial", string(s.Store.Policy().Doc), doc)
	Want(s.T, "a trial is still running", runningTrial(s) != nil, false)
	for _, path := range []string{"/v1/policy/history", "/v1/audit"} {
		_, body := s.Admin(http.MethodGet, path)
		Want(s.T, "[trial] and "+reason+" in "+body, strings.Contains(body, `"[trial]"`) && strings.Contains(body, reason), true)
	}
}

func TestTrialIsUndoneByTheNextLeader(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t, quickTrials, WithoutBatching)
		leader, s := f.Leader()
		followers := slices.DeleteFunc(slices.Clone(f.Nodes), func(n *System) bool { return n == leader })
		PostPolicy(s, TrialRequest(s), http.StatusOK)
		Want(t, "document during the trial", string(s.Store.Policy().Doc), strings.Replace(string(s.Opts.Policy), "binds: 5", "binds: 6", 1))
		Want(t, "SetFaults error", f.Sim.SetFaults(aliyunsim.Faults{{Kind: aliyunsim.FaultBusiness, Code: "isv.MOBILE_NUMBER_ILLEGAL"}}), nil)
		c := s.Bind("test", smpp.Transceiver)
		for range 7 {
			c.Receipt(c.MustSubmit(Phone, "hello"))
		}
		for _, n := range followers {
			n.Bind("test", smpp.Transmitter).Submit("1", "hello")
			n.Bind("quota", smpp.Transmitter).Submit("1", "hello")
		}
		awaitTrialResults(leader, 9, 9)

		leader.Cluster.Shutdown(t.Context()) // The leader stops without handing over leadership.
		c.Submit("1", "hello")
		awaitTrialEnd(s, string(s.Opts.Policy), "with test undone: 10 of 10 results are failures")
		Want(t, "the verdict names the stopped node", strings.HasSuffix(newestReason(s), "not counted on "+leader.Opts.NodeID), true)
	})
}

func TestTrialPasses(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, quickTrials)
		c := s.Bind("test", smpp.Transceiver)
		for _, age := range []time.Duration{25 * time.Hour, 23 * time.Hour} {
			s.Refused.Add(refusal.Submit{Account: "test", At: s.Cluster.Now().Add(-age)})
		}
		c.Receipt(c.MustSubmit(Phone, "hello"))
		other := s.Bind("quota", smpp.Transceiver)
		other.Receipt(other.MustSubmit(Phone, "hello"))
		req := TrialRequest(s)
		PostPolicy(s, req, http.StatusOK)
		id := c.MustSubmit(Phone, "hello", func(m *smpp.SubmitSM) { m.ScheduleDeliveryTime = "000000003000000R" })
		s.Bind("test", smpp.Transmitter).Send(&smpp.CancelSM{MessageID: id})
		c.Receipt(id)
		for range 50 {
			c.MustSubmit(Phone, "hello")
		}
		awaitTrialResults(s, 50, 0)
		Want(t, "results before the trial", runningTrial(s).Usual, adminapi.TrialResults{Results: 2, Failures: 1})

		later := node.NewTrialMonitor(s.Node)
		later.Now = func() time.Time { return s.Cluster.Now().Add(10 * time.Minute) }
		var running sync.WaitGroup
		running.Go(func() { later.Run(t.Context()) })
		t.Cleanup(running.Wait)
		awaitTrialEnd(s, req.Document, "with test passed: 0 of 50")
		Want(t, "metric of undone trials", testutil.ToFloat64(s.Policies.Trials.Metric()), 0.0)
		PostPolicy(s, adminapi.PolicyRequest{Version: 1, First: "test", For: "72h"}, http.StatusOK)
		Want(t, "reason of the second trial", newestReason(s), "trial with test for 72h0m0s: rollback to 1")
		Want(t, "results before the second trial", runningTrial(s).Usual, adminapi.TrialResults{Results: 52, Failures: 1})
	})
}

func TestTrialWithoutResultsIsUndone(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, quickTrials)
		req := TrialRequest(s)
		req.For = "1s"
		PostPolicy(s, req, http.StatusOK)
		awaitTrialEnd(s, string(s.Opts.Policy), "undone: only 0 results")
		Want(t, "metric of undone trials", testutil.ToFloat64(s.Policies.Trials.Metric()), 1.0)
		later := node.NewTrialMonitor(s.Node)
		for hours, metric := range map[time.Duration]float64{23: 1, 24: 0} {
			later.Now = func() time.Time { return store.FromMillis(s.Store.Policy().At).Add(hours * time.Hour) }
			Want(t, fmt.Sprint("metric after ", hours*time.Hour), testutil.ToFloat64(later.Metric()), metric)
		}
		UserAt(t, s.HTTPAddr.String()).Browse(200, "/policy").Shows("Version 2 failed its trial")
		_, body := PostPolicy(s, adminapi.PolicyRequest{Version: 2}, http.StatusOK)
		Want(t, "warning about the trial in "+body, strings.Contains(body, "failed its trial"), true)
		Want(t, "metric of undone trials", testutil.ToFloat64(s.Policies.Trials.Metric()), 0.0)
	})
}

func TestTrialRequests(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		req := TrialRequest(s)
		for reason, bad := range map[string]adminapi.PolicyRequest{
			"only accounts": {First: "test", Document: strings.Replace(req.Document, "\nroutes:", "\n  - {code: SMS_9, class: notice, text: 您好}\nroutes:", 1)},
			"from 1s":       {First: "test", For: "999ms", Document: req.Document},
			"to 72h":        {First: "test", For: "72h1s", Document: req.Document},
			"needs":         {For: "1h", Document: req.Document},
		} {
			_, body := PostPolicy(s, bad, http.StatusBadRequest)
			Want(t, reason+" in "+body, strings.Contains(body, reason), true)
		}
		for range 2 { // The repeated request must change nothing.
			done, _ := PostPolicy(s, req, http.StatusOK)
			Want(t, "policy version", done.Version, uint64(2))
		}
		trial := runningTrial(s)
		Want(t, "default duration", trial.Until.Sub(trial.Since), 10*time.Minute)
		s.Bind("test", smpp.Transmitter).MustSubmit(Phone, "hello")
		s.Stop()
		Want(t, "RemoveAll error", os.RemoveAll(s.Opts.DataDir+"/journal"), nil)
		s.Start()
		Want(t, "fault of the counts", runningTrial(s).Incomplete, "this node's journal lacks a part of the trial")
		req.First = "quota"
		PostPolicy(s, req, http.StatusConflict)
		req = adminapi.PolicyRequest{Document: string(s.Store.Policy().Doc)}
		_, body := PostPolicy(s, req, http.StatusOK)
		Want(t, "this response contains the warning: "+body, strings.Contains(body, "ends the running trial"), true)
		Want(t, "the trial is still running after another policy change", runningTrial(s) != nil, false)
		s.Opts.Journal.Enabled = false
		s.Restart()
		PostPolicy(s, adminapi.PolicyRequest{Version: 1, First: "test"}, http.StatusConflict)
	})
}

func TestTrialCountsOnlyItsOwnLostSubmits(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		refuse := func() {
			for _, reason := range []string{"rate", "opted_out", "bad_number"} {
				s.Refused.Add(refusal.Submit{Account: "test", Reason: reason, At: s.Cluster.Now()})
			}
			time.Sleep(time.Second)
		}
		refuse()
		PostPolicy(s, TrialRequest(s), http.StatusOK)
		refuse()
		refuse()
		awaitTrialResults(s, 2, 2)
		s.Restart()
		awaitTrialResults(s, 2, 2)
		Want(t, "results before the trial", runningTrial(s).Usual, adminapi.TrialResults{Results: 1, Failures: 1})
	})
}

// A client that never retries loses the submits that a lower limit throttles.
func TestTrialOfALowerLimitCountsThrottledSubmits(t *testing.T) {
	for _, tt := range []struct {
		account, old, tried string
		failures            int64
	}{
		{"test", "binds: 5", "binds: 5, rate: 3", 2},
		{"slow", "burst: 5", "burst: 4", 2},
		{"narrow", "window: 3", "window: 2", 3},
		{"narrow", "window: 3", "window: 4", 1},
	} {
		InFakeTime(t, func(t *testing.T) {
			s := StartSystem(t)
			doc := strings.Replace(string(s.Opts.Policy), tt.old, tt.tried, 1)
			PostPolicy(s, adminapi.PolicyRequest{Document: doc, First: tt.account}, http.StatusOK)
			for _, reason := range []string{"rate", "window", "window", "draining", "opted_out", "bad_number"} {
				s.Refused.Add(refusal.Submit{Account: tt.account, Reason: reason, At: s.Cluster.Now()})
			}
			awaitTrialResults(s, tt.failures, tt.failures)
		})
	}
}
