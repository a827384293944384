package aliyun

import (
	"strings"
	"testing"
	"time"
)

// When a batch fails with an error code that starts with "isv.", the API may still have sent
// some of its messages. Answer.Whole says that an error applies to every message of the batch,
// so it must be false here. Otherwise the bridge could retry the whole batch and send
// duplicates.
func TestNoBusinessRefusalHoldsForAWholeBatch(t *testing.T) {
	table, err := NewTable(map[string]Outcome{"isv.NEW_QUOTA": {Class: "account"}, "isv.NEW_RATE": {Class: "throttle"}})
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range table.Lines() {
		if !strings.HasPrefix(line.Code, "isv.") || line.Code == codeCountOver {
			continue
		}
		if table.answer(ended{recipients: 2, failure: failure{code: line.Code}}, time.Time{}).Whole {
			t.Errorf("%s: Whole = true, want false", line.Code)
		}
	}
}
