package manual

import (
	"slices"
	"testing"
)

func TestAssessorsTermsFindTheirSections(t *testing.T) {
	t.Parallel()
	for want, queries := range map[string][]string{
		"mlps.md#":                     {"等保三级", "三级等保", "MLPS", "GB/T 22239"},
		"mlps.md#passwords-and-logins": {"口令", "弱口令", "口令复杂度", "登录失败处理", "password complexity"},
		"mlps.md#a-bastion-host":       {"堡垒机", "bastion host"},
		"mlps.md#log-retention":        {"日志留存", "syslog", "SYSLOG", "log retention"},
	} {
		for _, query := range queries {
			for _, language := range languagesOf(query) {
				if got := firstSections(query, language); !slices.Contains(got, want) {
					t.Errorf("search for %q in %s: the first hits are %v, want %s", query, language, got, want)
				}
			}
		}
	}
}
