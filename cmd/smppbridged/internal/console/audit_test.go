package console

import (
	"maps"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
)

func TestAuditDetailsOmitTechnicalParameters(t *testing.T) {
	for target, want := range map[string]string{
		`name=wangli password=true base=jHS8sWI1aN9f`:         `name=wangli (password reset)`,
		`phone=138****8000 steps=true limit=50 unmasked=true`: `phone=138****8000 unmasked=true`,
		`base=3`:                                     ``,
		`base=3 step=finish database=x`:              `step=finish database=x`,
		`name=a base="b c=d" role=view`:              `name=a role=view`,
		`base=3 summary="raise  limit=5 base=2 now"`: `summary="raise  limit=5 base=2 now"`,
		`summary="a\" limit=5 b=\\" limit=1`:         `summary="a\" limit=5 b=\\"`,
		`ref=limit=5,a"b limit=1`:                    `ref=limit=5,a"b`,
		`kind=account name=shop mode=hold`:           `account=shop`,
		`since=2026-01-05T01:00:00Z limit=1`:         `since=2026-01-05 09:00:00`,
	} {
		if got := auditDetails(wording.Languages()["en"], adminapi.AuditEntry{Target: target}); got != want {
			t.Errorf("details of %q = %q, want %q", target, got, want)
		}
	}
}

func TestAuditDetailsDescribeNewCredentials(t *testing.T) {
	for target, want := range map[string]string{
		`name=wangli role=view password=true`:        `name=wangli role=view （重置密码）`,
		`name=cron token=true expires=24h`:           `name=cron （生成令牌） expires=24h`,
		`summary="a password=true b" ref=token=true`: `summary="a password=true b" ref=token=true`,
	} {
		if got := auditDetails(wording.Languages()["zh"], adminapi.AuditEntry{Target: target}); got != want {
			t.Errorf("details of %q = %q, want %q", target, got, want)
		}
	}
}

func TestAuditDetailsKeepWhatMayMatter(t *testing.T) {
	for name, e := range map[string]adminapi.AuditEntry{
		"revealed texts":      {Action: "POST accounts/{id}/kept/list", Target: `id=shop limit=3 unmasked=true`},
		"no closing quote":    {Target: `summary="a limit=5 b=…`},
		"a quote as a letter": {Target: `account="a ref=" limit=5 b=c"`},
		"an unquoted space":   {Target: `summary=raise limit=5 now`},
	} {
		if got := auditDetails(wording.Languages()["en"], e); got != e.Target {
			t.Errorf("%s: details = %q, want %q", name, got, e.Target)
		}
	}
}

// An entry has the time of its node, and a version has that of the leader.
func TestPolicyVersionsFindTheirEntriesDespiteClockSkew(t *testing.T) {
	at := func(ms int) time.Time { return time.UnixMilli(int64(100_000 + ms)) }
	versions := []adminapi.PolicyVersion{{Version: 4, By: "li", At: at(60_000)}, {Version: 3, By: "li", At: at(6020)}, {Version: 2, By: "li", At: at(20)}}
	for _, skew := range []int{0, 500, -500} {
		edits := []adminapi.AuditEntry{
			{Seq: 1, By: "li", At: at(skew)},
			{Seq: 2, By: "wang", At: at(skew + 10)},
			{Seq: 3, By: "li", At: at(skew + 3000)}, // changes nothing
			{Seq: 4, By: "li", At: at(skew + 6000)},
			{Seq: 5, By: "li", At: at(skew + 6010), Failed: "409 Conflict"},
		}
		if got, want := versionsMadeBy(edits, versions), (map[uint64]uint64{1: 2, 4: 3}); !maps.Equal(got, want) {
			t.Errorf("versions with a skew of %d ms = %v, want %v", skew, got, want)
		}
	}
}
