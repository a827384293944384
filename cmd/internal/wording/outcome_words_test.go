package wording

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

func TestWordsCoverStatesErrsAndSteps(t *testing.T) {
	words := readWords()
	need := func(prefix, name string) {
		if pair := words[prefix+name]; name != "" && (pair[0] == "" || pair[1] == "") {
			t.Errorf("the key %s%s lacks a translation", prefix, name)
		}
	}
	for i := 1; i < 256; i++ {
		need("step.", store.StepKind(i).String())
		need("step.change.", store.Reason(i).String())
		need("step.receipt.", store.ReceiptResult(i).String())
	}
	for _, code := range append(errcode.All(), errcode.Foreign) {
		need("err.", code)
	}
	for _, a := range slices.Concat(failureAdvice, waitAdvice) {
		need("customer.advice.", a.customer)
		need("staff.", a.staff)
	}
	// Other packages define more names that need a translation. They export no list of these
	// names, so the test searches their source files.
	for _, c := range []struct{ prefix, file, pattern string }{
		{"state.", "bridge/journal/schema.go", `State\w+ += "(\w+)"`},
		{"message.", "bridge/journal/schema.go", `State\w+ += "(\w+)"`},
		{"customer.", "bridge/journal/schema.go", `State\w+ += "(\w+)"`},
		{"step.answer.", "bridge/journal/step_lines.go", `return "(\w+)"`},
		{"wait.", "bridge/operator_where_waits.go", `Reason: "(\w+)"`},
		{"again.skip.", "bridge/feature/resend/resender.go", `skip\w+ += "(\w+)"`},
	} {
		source, err := os.ReadFile("../../../" + c.file)
		names := regexp.MustCompile(c.pattern).FindAllStringSubmatch(string(source), -1)
		if len(names) == 0 {
			t.Errorf("%s has no match for %s (read error: %v)", c.file, c.pattern, err)
		}
		for _, name := range names {
			need(c.prefix, name[1])
			if c.prefix == "wait." && !findAdvice(waitAdvice, name[1]).covers(name[1]) {
				t.Errorf("waitAdvice lacks the reason %s", name[1])
			}
		}
	}
}

func TestKeptTextWithAForeignErr(t *testing.T) {
	s := adminapi.KeptState{State: adminapi.KeptCanBeSent, Err: "031", ForeignErr: true}
	if got := english().KeptCause(s) + english().KeptStep(s); !strings.Contains(got, "SMSC") || strings.Contains(got, "template") {
		t.Errorf("explanation = %q, want one that names the SMSC and no template", got)
	}
}

func TestRejectedTemplateIsNotCalledUnmatched(t *testing.T) {
	t.Parallel()
	for reason, want := range map[string]string{
		"isv.SMS_TEMPLATE_ILLEGAL": "provider rejected the template",
		"031":                      "approved template match",
		"expired":                  "missing or rejected",
	} {
		l := ForConsole()[English]
		m := journal.Record{State: journal.StateFailed, Err: "031", Reason: reason}
		for _, got := range []string{l.Outcome(m), l.Reason(m.Err, reason)} {
			if !strings.Contains(got, want) {
				t.Errorf("%s: got %q, want %q", reason, got, want)
			}
		}
	}
}
