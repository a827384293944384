package main

import (
	"encoding/json"
	"strings"
	"testing"

	"smppbridge/bridge/feature/quality"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/watchcmd"
)

func TestRoutesAndWhereExplainShares(t *testing.T) {
	d := quality.Decision{Scope: quality.Scope{Account: "bank", Template: "SMS_1", Carrier: "mobile"},
		Shares: []quality.Share{{Route: "a", Percent: 40, Verdict: quality.DeliversLess, Delivered: 80, Results: 100, Seconds: 4}}}
	choice := quality.Choice{Route: "a", Preferred: "b", Why: quality.Substitute, Decision: d}
	var out strings.Builder
	routes, _ := json.Marshal(adminapi.Routes{Quality: []quality.Decision{d}})
	message, _ := json.Marshal(adminapi.Message{Choices: []quality.Choice{choice}})
	_, addr := newClusterNode(t, map[string][]string{"/v1/routes": {"200 " + string(routes)}, "/v1/messages/0000000001": {"200 " + string(message)}})
	for _, command := range []string{"routes", "where 0000000001 --text"} {
		printed, err := runCommand(t, "", strings.Fields(command+" --http "+addr)...)
		if err != nil {
			t.Fatal(err)
		}
		out.WriteString(printed)
	}
	text := strings.Join(strings.Fields(out.String()), " ")
	for part, want := range map[string]int{"bank SMS_1 mobile a 40.0% delivers less 80 of 100 0 4.0 s": 2, "Route a replaced route b.": 1} {
		if got := strings.Count(text, part); got != want {
			t.Errorf("the output contains %q %d times, want %d times:\n%s", part, got, want, &out)
		}
	}

	out.Reset()
	err := watchcmd.PrintChoices(&out, wording.Languages()["zh"], []quality.Choice{choice})
	text = strings.Join(strings.Fields(out.String()), " ")
	const want = "统计时段 (UTC+8) bank SMS_1 中国移动 a 40.0% 送达率较低 80 / 100 0 4.0 秒"
	if err != nil || !strings.Contains(text, want) {
		t.Errorf("the Chinese output lacks %q (error: %v):\n%s", want, err, &out)
	}
}
