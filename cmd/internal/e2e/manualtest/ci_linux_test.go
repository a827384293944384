package manualtest

import (
	"regexp"
	"strings"
	"testing"
)

// CI must fail unless each stage has run and passed, and must always end with its table.
func TestStagesOfCI(t *testing.T) {
	const script = `set -eu
. .ci/stages.sh
plan=$1
all_stages() { eval "$plan"; }
stage a sh -c "$2"
stage b test 'two words$' = 'two words$'
main $3`
	tableRow := regexp.MustCompile(`(?m)^[ab] +(ok|FAILED|not run|stopped) `)
	for _, c := range []struct {
		plan, a, args string
		table, says   string
		passes        bool
	}{
		{plan: "run a b", a: "true", table: "ok,ok", passes: true},
		{plan: "run a b", a: "false", table: "FAILED,ok"},
		{plan: "run a b", a: "seq 30; echo FAIL x >&2; seq 30; false", table: "FAILED,ok", says: "a failed with:\nFAIL x\n1\n"},
		{plan: "in_background 19 a b", a: "seq 30; false", table: "FAILED,ok", says: "a failed with:\n21\n"},
		{plan: "run a b", a: "echo FAILED; echo x: BROKEN against y; false", table: "FAILED,ok", says: "with:\nx: BROKEN against y\n\nstage "},
		{plan: "run a b", a: "echo FAIL; seq 30; echo FAIL; false", table: "FAILED,ok", says: "\n9\n\nstage "},
		{plan: "run a b", a: "echo DATA RACE; seq 30; false", table: "FAILED,ok", says: "with:\nDATA RACE"},
		{plan: "run a b", a: "echo panic: x; seq 30; false", table: "FAILED,ok", says: "with:\npanic: x"},
		{plan: "run a b", a: "echo --- FAIL: x; seq 30; false", table: "FAILED,ok", says: "with:\n--- FAIL: x"},
		{plan: "run a b", a: "echo X FAILED: y; seq 30; false", table: "FAILED,ok", says: "with:\nX FAILED: y"},
		{plan: "run a", a: "true", table: "ok,not run"},
		{plan: "run a; stop_after_failure; run b", a: "true", table: "ok,ok", passes: true},
		{plan: "run a; stop_after_failure; run b", a: "false", table: "FAILED,not run"},
		{plan: "in_background 19 a; run b", a: "nice", table: "ok,ok", says: "\n19\n", passes: true},
		{plan: "in_background 19 a b", a: "echo reason >&2; false", table: "FAILED,ok", says: "reason"},
		{plan: "in_background 19 a; run b", a: "kill -9 $PPID", table: "stopped,ok"},
		{plan: "run a b", a: "kill $PPID", table: "stopped,not run"},
		{plan: "run a b typo", a: "true", table: "ok,ok"},
		{args: "b", a: "false", table: "ok", passes: true},
		{args: "b a", a: "false", table: "ok,FAILED"},
		{args: "a typo", a: "true", says: "choose from: a b"},
		{args: "--list", a: "false", says: "a\nb\n", passes: true},
	} {
		out, err := inRoot("bash", "-c", script, "run", c.plan, c.a, c.args)
		table := strings.Join(matches(tableRow, out), ",")
		if (err == nil) != c.passes || table != c.table || !strings.Contains(out, c.says) {
			t.Errorf("%+v: got the error %v and:\n%s", c, err, out)
		}
	}
}
