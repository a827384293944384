package aliyun

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The alert SmppbridgeRouteStopped must match exactly those error codes that indicate a problem
// with the Alibaba Cloud account.
func TestRouteStoppedHasAllAccountFaults(t *testing.T) {
	rules, err := os.ReadFile("../../configs/alerts.yml")
	if err != nil {
		t.Fatal(err)
	}
	found := regexp.MustCompile(`(?s)SmppbridgeRouteStopped.*?code=~"(.*?)"`).FindStringSubmatch(string(rules))
	if found == nil {
		t.Fatal("alerts.yml has no alert SmppbridgeRouteStopped with a pattern for the label code")
	}
	alert := regexp.MustCompile("^(" + strings.ReplaceAll(found[1], `\\`, `\`) + ")$")
	for _, r := range slices.Concat(rows, families) {
		if got, want := alert.MatchString(r.code), r.class == classAccount; got != want {
			t.Errorf("alert matches code %s = %v, want %v", r.code, got, want)
		}
	}
}
