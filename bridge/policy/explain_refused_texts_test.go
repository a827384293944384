package policy

import (
	"slices"
	"strings"
	"testing"

	"smppbridge/bridge/state/statetest"
	"smppbridge/configs"
	"smppbridge/store"
)

func TestLongTextHasOneNumberInTheSample(t *testing.T) {
	var numbers []store.Number
	hooks := Hooks{Unmatched: func(_, _ string, n store.Number) { numbers = append(numbers, n) }}
	current := NewCurrent(statetest.NewNode(t), hooks, nil)
	doc, err := configs.ParsePolicy("test", []byte(strings.ReplaceAll(fieldPolicy, "HASH", testHash)))
	if err != nil {
		t.Fatal(err)
	}
	p, err := compile(1, doc)
	if err != nil {
		t.Fatal(err)
	}
	for range 2 { // The planner and the scan for expired messages can both examine it.
		m := store.Message{Account: "any", Phone: "13800138000", Text: strings.Repeat("no template ", 500), Parts: []store.Number{7, 9}}
		current.MaySend(p, &m, new(store.Status), fieldNow)
	}
	if want := []store.Number{7, 7}; !slices.Equal(numbers, want) {
		t.Errorf("numbers for the sample = %v, want %v", numbers, want)
	}
}
