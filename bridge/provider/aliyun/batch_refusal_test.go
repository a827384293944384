package aliyun

import (
	"strings"
	"testing"
	"time"
)

// Answer.Whole means that an error applies to every message of a batch. After an "isv." error
// code, the API may still have sent part of the batch. Whole must then be false, or the bridge
// could retry the entire batch and send duplicates.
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
