package console

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/refusal"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
	"smppbridge/store"
	"smppbridge/store/journal/refused"
)

func wordingFor(t *testing.T, code string) Wording {
	t.Helper()
	w, err := NewWording(code)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

func refusedFor(reason, detail string) refused.Record {
	return refused.Record{Submit: refusal.Submit{Reason: reason, Detail: detail}}
}

func TestCustomerIsToldToRetryOnlyAfterTemporaryRefusals(t *testing.T) {
	temporary := map[string]bool{"rate": true, "window": true, "draining": true, "overloaded": true, "unavailable": true}
	for code, later := range map[string]string{"en": "later", "zh": "稍后"} {
		for _, r := range refusal.All() {
			if note := wordingFor(t, code).RefusalNote(refusedFor(r.Name, "")); strings.Contains(note, later) != temporary[r.Name] {
				t.Errorf("note for %s = %q; want advice to retry = %v", r.Name, note, temporary[r.Name])
			}
		}
	}
	note := wordingFor(t, "en").RefusalNote(refusedFor("send_failed", "message 7 ended with err 043"))
	if !strings.Contains(note, "unblock") {
		t.Errorf("note = %q; want the advice for err 043", note)
	}
}

func TestNumberOfWrongLengthIsNotBlamedOnItsCountry(t *testing.T) {
	r := refusedFor("number_not_allowed", "the number has 10 digits, but a mainland mobile number has 11")
	r.Sentence, r.Phone = refusal.NumberNotAllowed.Sentence, "138***3010"
	for code, words := range map[string][2]string{"en": {"10 digits", "country"}, "zh": {"10 位", "国家"}} {
		note := wordingFor(t, code).RefusalNote(r)
		if !strings.Contains(note, words[0]) || !strings.Contains(note, r.Phone) || strings.Contains(note, words[1]) {
			t.Errorf("note = %q; want the masked number and %q, but not %q", note, words[0], words[1])
		}
	}
}

func TestAdviceMatchesTheMessage(t *testing.T) {
	for _, c := range []struct {
		progress        string
		where           bridge.Where
		staff, customer string
	}{
		{"delivered", bridge.Where{Route: configs.RouteDryRun}, "dry_run", "test mode"},
		{"failed", bridge.Where{Err: "045"}, "cloud account", "on our side"},
		{"failed", bridge.Where{Err: "040"}, "last a day", "wait a day"},
		{"failed", bridge.Where{Ending: uint8(store.EndDeleted)}, "cannot be resent", "We cancelled"},
		{"unknown", bridge.Where{Err: "021"}, "whether the message arrived", "cannot confirm"},
		{"sent", bridge.Where{State: "sent"}, "Do not resend", "on its way"},
		{"sent", bridge.Where{State: "uncertain"}, "checks with the provider", "cannot confirm"},
		{"delivered", bridge.Where{}, "spam", "reached your phone"},
		{"waiting", bridge.Where{Waits: &[]bridge.Wait{{Reason: "phone_limit"}}}, "automatically", "wait too"},
		{"waiting", bridge.Where{Waits: &[]bridge.Wait{{Reason: "schedule"}, {Reason: "budget"}}}, "raise it", "on our side"},
	} {
		m := adminapi.Message{Where: c.where}
		m.Progress = c.progress
		_, details := wordingFor(t, "en").Summary(m, time.Time{}, true)
		staff, customer, _ := strings.Cut(strings.Join(details, " "), "For the customer:")
		if !strings.Contains(staff, c.staff) || !strings.Contains(customer, c.customer) {
			t.Errorf("details = %q; want %q for staff and %q for the customer", details, c.staff, c.customer)
		}
	}
}

func TestEveryCauseHasTheAdviceOfTheManual(t *testing.T) {
	page, err := os.ReadFile("../../../bridge/TROUBLESHOOTING.md")
	if err != nil {
		t.Fatal(err)
	}
	manual, l := strings.ReplaceAll(string(page), "`", ""), wordingFor(t, "en").language
	causes := []string{"dry_run", "unknown"}
	for _, r := range refusal.All() {
		causes = append(causes, r.Name)
	}
	for key := range l.words {
		if code, ok := strings.CutPrefix(key, "err."); ok && code != "000" {
			causes = append(causes, code)
		}
	}
	for _, cause := range causes {
		a := findAdvice(failureAdvice, cause)
		step := l.t("staff." + a.staff)
		if !a.covers(cause) {
			t.Errorf("failureAdvice lacks the cause %s", cause)
		} else if !regexp.MustCompile(` ` + cause + `\b[^|]*\| ` + regexp.QuoteMeta(step)).MatchString(manual) {
			t.Errorf("TROUBLESHOOTING.md has no row for %s with the step %q", cause, step)
		}
	}
}
