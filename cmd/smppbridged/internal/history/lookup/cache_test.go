package lookup

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/state/statetest"
	"smppbridge/configs"
	"smppbridge/store"
)

const policyWithHours = `
signatures: [测试]
classes: {notice: {hours: %q}}
templates: [{code: SMS_1, class: notice, text: "知${content}"}]
routes: [{name: a, endpoint: "127.0.0.1:1"}]
accounts: [{system_id: bank, password_hash: "$argon2id$v=19$m=65536,t=1,p=2$c29tZXNhbHRzb21lc2FsdA$RdescudvJCsgt3ub+b27dEdhdTFzDjBqC4e1AYuGmm0", sign_name: 测试}]
`

func TestHoursAreCachedByPolicyVersion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node, start := statetest.NewNode(t), time.Now()
		versions := []string{"", "08:00-20:00", "09:00-20:00", "10:00-20:00"} // Version 0 means that no policy is stored.
		for base, hours := range versions[1:] {
			time.Sleep(time.Hour)
			if _, err := node.Commit(t.Context(), &store.PutPolicy{Base: uint64(base), Doc: fmt.Appendf(nil, policyWithHours, hours)}); err != nil {
				t.Fatal(err)
			}
		}
		c := NewCache(node.Store)
		for version, hours := range versions {
			want, _ := configs.ParseHours(hours)
			if got := c.hoursAt("notice", start.Add(time.Duration(version)*time.Hour)); got != want {
				t.Errorf("hours of version %d = %v, want %v", version, got, want)
			}
		}
		if n := testing.AllocsPerRun(10, func() { c.hoursAt("notice", time.Now()) }); n > 0 {
			t.Errorf("allocations for a cached policy = %v, want 0", n)
		}
	})
}
