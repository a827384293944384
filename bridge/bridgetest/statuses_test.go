package bridgetest

import (
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/smpp"
	"smppbridge/store"
)

// limitsPolicy has one ESME account for each limit under test: rate, daily_quota and window.
const limitsPolicy = `
signatures: [测试]
templates:
  - {code: SMS_2, class: notice, text: "${content}", phone_limit: false, vars: {content: {kind: free, max: 500}}}
routes:
  - {name: main, kind: dysmsapi, endpoint: "127.0.0.1:1", workers: 4, qps: 1000}
accounts:
  - {system_id: rate, password_hash: "HASH", sign_name: 测试, rate: 1, burst: 2}
  - {system_id: quota, password_hash: "HASH", sign_name: 测试, daily_quota: 2}
  - {system_id: window, password_hash: "HASH", sign_name: 测试, window: 2}
  - {system_id: all, password_hash: "HASH", sign_name: 测试, rate: 1, burst: 2, window: 2, daily_quota: 2}
  - {system_id: any, password_hash: "HASH", sign_name: 测试}
`

// TestTemporaryStatuses checks the three temporary errors, which ESMEs treat differently:
//   - ESME_RTHROTTLED: the account is over its rate or quota.
//   - ESME_RMSGQFUL: the account or the node has too many waiting messages.
//   - ESME_RSYSERR: the bridge has an internal problem.
//
// The refused message is not stored, and the session stays open.
func TestTemporaryStatuses(t *testing.T) {
	noAccept := func(what fate) func(store.Command) fate { return first[*store.Accept](what, 1_000_000) }
	tests := []struct {
		name, account string
		node          func(store.Command) fate // injects a fault for the third message
		want          smpp.Status
	}{
		{"above its rate", "rate", nil, smpp.StatusThrottled},
		{"beyond its quota", "quota", nil, smpp.StatusThrottled},
		{"window is full", "window", nil, smpp.StatusMsgQFul},
		{"above all of its limits", "all", nil, smpp.StatusThrottled}, // ESME_RTHROTTLED takes precedence over ESME_RMSGQFUL.
		{"no room in the Raft log", "any", noAccept(noRoom), smpp.StatusMsgQFul},
		{"no leader", "any", noAccept(refused), smpp.StatusSysErr},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.putPolicy(limitsPolicy)
				pass(time.Second)
				e := r.bind(tt.account, smpp.Transmitter)
				e.accepted("hello")
				e.accepted("hello")
				r.node.Decide(tt.node)
				began := time.Now()
				wantValue(t, "response status", e.statusOf("hello"), tt.want)
				wantValue(t, "response within 2 s of fake time", time.Since(began) <= 2*time.Second, tt.want != smpp.StatusSysErr)
				if got := r.stored(); got != 2 {
					t.Errorf("%d messages in the store, want 2", got)
				}
				if got := r.metric("submits_total", "account="+tt.account, "status="+tt.want.String()); got != 1 {
					t.Errorf("submits_total = %v for status %v, want 1", got, tt.want)
				}
				e.Send(&smpp.EnquireLink{})
				e.Expect(smpp.EnquireLinkRespID)
			}, func(c *bridge.Config) { c.Paused = true })
		})
	}
}
