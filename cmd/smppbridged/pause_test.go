package main

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
	"smppbridge/store"
)

func (s *system) awaitNewestVersion() {
	s.t.Helper()
	s.eventually("the cluster has the newest version", func() bool { return s.Store.ClusterVersion() == store.Version })
}

// storePause pauses all sending.
func (s *system) storePause(query string) {
	s.t.Helper()
	code, body := s.ask(http.MethodPost, "/v1/pause"+query, "")
	if code != http.StatusOK || !strings.Contains(body, `"stored": true`) {
		s.t.Fatalf("pause: response = %d %s, want a stored pause", code, body)
	}
}

func TestPauseOfAllSurvivesARestart(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t, func(o *node.Options) { o.HTTP.Listen = freeAddr(t) })
		s.storePause("?by=ops&reason=" + url.QueryEscape("leak"+strings.Repeat("长", 100)))
		rootOf(s).expect(200, `POST /v1/brakes {"kind":"account","name":"otp"}`)
		rootOf(s).expect(400, `POST /v1/brakes {"kind":"all"}`)
		s.bind("otp", smpp.Transmitter).mustSubmit("13900000077", "您的验证码是4711，5分钟内有效，请勿泄露。")
		id := s.bind("test", smpp.Transmitter).mustSubmit(phone, "private")
		s.restart()

		want(t, "the log tells of the pause", strings.Contains(s.logs.String(), "all sending is paused"), true)
		for _, tt := range []struct{ path, once string }{
			{"/v1/status", `"paused": true`},
			{"/v1/brakes", `"by": "ops"`},
			{"/v1/brakes", `"reason": "leak` + strings.Repeat("长", 65) + `"`},
			{"/v1/problems", "All sending is paused"},
			{"/v1/messages/" + id, `"reason": "sending_paused"`},
			{"/v1/messages/" + id, `"pause_reason": "leak`},
			{"/metrics", `brakes{kind="all",mode="hold"} 1`},
			{"/metrics", "braked_messages 2"},
		} {
			if _, body := s.admin(http.MethodGet, tt.path); strings.Count(body, tt.once) != 1 {
				t.Errorf("GET %s = %.2000s, want %s once", tt.path, body, tt.once)
			}
		}
		want(t, "the audit log has the reason", strings.Contains(rootOf(s).expect(200, "GET /v1/audit").body, "leak"), true)
		want(t, "SMS during the pause", s.smsCount(phone), 0)

		s.postToAllMembers("/v1/resume")
		want(t, "receipt state", s.bind("test", smpp.Receiver).receipt(id).State, smpp.StateDelivered)
		s.restart()
		if left := decoded[adminapi.Brakes](s, "/v1/brakes"); left.Paused || len(left.Brakes) != 1 {
			t.Errorf("pauses after the resume = %+v, want only the account's", left)
		}
	})
}

func TestPauseOfAllIsNotStoredForOlderMembers(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t, func(o *node.Options) { o.Cluster.HoldVersion = true })
		for _, path := range []string{"/v1/pause", "/v1/resume"} {
			var got adminapi.Paused
			s.mustRequest(http.MethodPost, path, "", http.StatusOK, &got)
			want(t, path+": paused", got.Paused, path == "/v1/pause")
			want(t, path+": has a store_error", got.StoreError != "", got.Paused)
			want(t, path+": stored", got.Stored, false)
		}
	})
}

func TestPausedStartIsNotStored(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t, func(o *node.Options) { o.Paused = true })
		s.awaitNewestVersion()
		s.opts.Paused = false
		s.restart()
		want(t, "paused", s.Bridge.Paused(), false)
	})
}

func TestPauseOfAllWithMissingMembers(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		f := startThree(t)
		a, others := f.nodes[0], f.nodes[1:]
		a.awaitNewestVersion()
		withoutMajority := func(path string) {
			stopAll(others)
			a.eventually("the leadership has ended", func() bool { return !a.Cluster.IsLeader() })
			var got adminapi.Paused
			a.mustRequest(http.MethodPost, path, "", http.StatusBadGateway, &got)
			if !got.Paused || got.Stored || got.StoreError == "" {
				t.Errorf("%s without a majority = %+v, want a paused node and a store_error", path, got)
			}
			startAll(t, others)
			for _, s := range others {
				s.sync()
				want(t, "a restarted node is paused after "+path, s.Bridge.Paused(), true)
			}
		}
		withoutMajority("/v1/pause")
		a.storePause("")
		withoutMajority("/v1/resume")

		// No flag in memory outlasts the stored pause, so a member may miss the request of a resume.
		a.storePause("")
		others[0].restart()
		id := a.bind("test", smpp.Transmitter).mustSubmit(phone, "private")
		f.handOverTo(others[0])
		want(t, "SMS during the pause", f.smsCount(), 0)
		_, err := a.Bridge.ReleaseBrake(t.Context(), adminapi.PauseKindAll, "")
		want(t, "error", err, nil)
		for _, s := range f.nodes {
			s.sync()
			want(t, s.opts.NodeID+" is paused", s.Bridge.Paused(), false)
		}
		want(t, "receipt state", a.bind("test", smpp.Receiver).receipt(id).State, smpp.StateDelivered)
	})
}
