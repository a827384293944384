package setupcmd

import (
	"fmt"
	"strings"
	"testing"

	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/cmd/smppctl/internal/assumptions"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/doctor"
	"smppbridge/configs"
)

func TestTrialPhone(t *testing.T) {
	for typed, want := range map[string]string{
		"13912345678": "13912345678", "+86 139-1234-5678": "13912345678", "8613912345678": "13912345678", "１３９１２３４５６７８": "13912345678",
		"+852 9123 4567": "85291234567", "0085291234567": "85291234567",
		"1391234567": "", "85291234567": "", "+861391234567": "", "+13912345678": "", "13912345678,13912345679": "", "139abcdefgh": "",
	} {
		if got := trialPhone(typed); got != want {
			t.Errorf("trialPhone(%q) = %q, want %q", typed, got, want)
		}
	}
}

func TestDoctorSendPlansAndReports(t *testing.T) {
	const queue = "Alicom-Queue-1234567890123456-SmsReport"
	dir := t.TempDir()
	config := dir + "/smppbridged.yaml"
	daemontest.WriteFile(t, dir+"/key", "LTAI5tKey\nSecret0123\n")
	daemontest.WriteFile(t, config, fmt.Sprintf(`
data_dir: %s/data
http: {listen: %q}
policy: {file: policy.yaml}
credentials: {default: {source: file, file: key}}`, dir, daemontest.FreeAddr(t)))
	daemontest.WriteFile(t, dir+"/policy.yaml", fmt.Sprintf(`
signatures: [A店, 青禾书店]
templates:
  - {code: SMS_0, class: otp, text: "您的验证码是${code}。"}
  - {code: SMS_1, class: notice, text: "您的订单${order}已发货。"}
routes: [{name: main, kind: dysmsapi}]
queues: [{name: main, reports: %s}]
accounts: [{system_id: app, password_hash: %q, sign_name: 青禾书店}]`, queue, daemontest.HashOf(t, "secret")))

	cmd := NewDoctor()
	var printed strings.Builder
	cmd.SetContext(t.Context())
	cmd.SetOut(&printed)
	node := doctor.Open(t.Context(), doctorOptions(config))
	defer node.Close()
	s := sendTrial{phone: "+8613912345678", params: `{"order":17}`, yes: true, Prompter: cli.NewPrompter(cmd)}
	o, err := s.plan(node)
	cli.Must(err)
	got := fmt.Sprintln(o.Phone, o.Sign, o.Template, o.Params, o.IsCode, o.ResendAfter, o.Queue.Reports, o.NodeReads)
	if want := "13912345678 青禾书店 SMS_1 map[order:17] false 5m0s " + queue + " false\n"; got != want {
		t.Errorf("plan = %s, want %s", got, want)
	}
	results := []assumptions.Result{
		{Assumption: "send", Verdict: assumptions.Holds},
		{Assumption: "listed", Verdict: assumptions.Refuted, Why: "no_row", Detail: "300"},
		{Assumption: "out_id", Verdict: assumptions.NotTried, Why: "depends"},
	}
	cli.Must(s.print(results))
	text := strings.Join(strings.Fields(printed.String()), " ")
	for _, part := range []string{"holds the key may send by SendSms refuted Query", "(no row after 300 s) ->", "on_uncertain: report", "not tried its row"} {
		if n := strings.Count(text, part); n != 1 {
			t.Errorf("the output contains %q %d times, want once:\n%s", part, n, &printed)
		}
	}
}

func TestDoctorSendShowsTheAPIsReason(t *testing.T) {
	cmd := NewDoctor()
	var printed strings.Builder
	cmd.SetOut(&printed)
	s := sendTrial{Prompter: cli.NewPrompter(cmd)}
	cli.Must(s.print([]assumptions.Result{
		{Assumption: "send", Verdict: assumptions.NotTried, Why: "bad_message", Message: `"不是个人姓名"`},
		{Assumption: "listed", Verdict: assumptions.NotTried, Why: "depends"},
	}))
	got := printed.String()
	if !strings.Contains(got, `reason: "不是个人姓名"`) || strings.Count(got, "reason:") != 1 {
		t.Errorf("want the API's reason on the first line only:\n%s", got)
	}
}

func TestDoctorSendProposesAPersonalName(t *testing.T) {
	if got := exampleValue("userName"); got != "张三" {
		t.Errorf("got %q, want 张三", got)
	}
}

func TestDoctorSendEndsWithTheDelivery(t *testing.T) {
	type result = assumptions.Result
	holds, open := result{Verdict: assumptions.Holds}, result{Verdict: assumptions.NotTried, Why: "depends"}
	refuted := result{Verdict: assumptions.Refuted}
	failed := func(code, err string) result {
		return result{Verdict: assumptions.Refuted, Why: "reported", Detail: code, Err: err, BizID: "17^0"}
	}
	for _, c := range []struct {
		send, other, delivery result
		fails                 bool
		want                  string
	}{
		{holds, holds, holds, false, "Result: the first SMS was delivered."},
		{holds, refuted, holds, true, "refuted; the first SMS was delivered"},
		{holds, holds, open, false, "unknown whether"},
		{holds, holds, failed("PORT_NOT_REGISTERED", "111"), true,
			"not delivered (PORT_NOT_REGISTERED: the signature is not registered with the carrier; BizId 17^0). Submit the registration"},
		{holds, holds, failed("MOBILE_NOT_ON_SERVICE", "101"), true, "Send a test to another phone."},
		{result{Verdict: assumptions.NotTried, Why: "limit"}, open, open, false, "not accepted"},
		{result{Verdict: assumptions.NotTried, Why: "bad_message"}, open, open, true, "not tried; the first SMS was not accepted"},
		{result{Verdict: assumptions.NotTried, Why: "no_answer"}, open, open, true, "not tried; it is unknown whether"},
	} {
		cmd := NewDoctor()
		var printed strings.Builder
		cmd.SetErr(&printed)
		err := (&sendTrial{Prompter: cli.NewPrompter(cmd)}).summary([]result{c.send, c.other, c.delivery})
		if got := fmt.Sprint(printed.String(), err); (err != nil) != c.fails || !strings.Contains(got, c.want) {
			t.Errorf("%+v: summary = %s", c, got)
		}
	}
}

// The advice for a refuted assumption names these settings.
func TestSafeSettingsAreValid(t *testing.T) {
	const doc = "sync: {every: 0}\nclasses: {notice: {batch: 1, on_uncertain: report}, otp: {on_uncertain: resend, resend_after: 20s}}"
	if _, err := configs.ParsePolicy("advice", []byte(doc)); err != nil {
		t.Error(err)
	}
}
