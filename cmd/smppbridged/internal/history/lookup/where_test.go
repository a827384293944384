package lookup

import (
	"testing"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/state/statetest"
	"smppbridge/store"
)

// After a restore, the journal can have a lost message whose number the store has used again.
func TestAnotherMessageWithTheNumberIsNotTheStoredOne(t *testing.T) {
	node := statetest.NewNode(t)
	accept := &store.Accept{Messages: []store.Submission{{Message: store.Message{Account: "shop", Phone: "13800138000", Text: "hello"}, Charges: -1}}}
	if _, err := node.Commit(t.Context(), accept); err != nil {
		t.Fatal(err)
	}
	_, status, err := node.Store.Lookup(1)
	if err != nil {
		t.Fatal(err)
	}
	for offset, want := range map[time.Duration]bool{0: true, -time.Hour: false} {
		r := journal.Record{Number: 1, AcceptedAt: store.FromMillis(status.AcceptedAt).Add(offset)}
		if _, _, got := (Messages{Store: node.Store}).stored(r); got != want {
			t.Errorf("stored of a record with the offset %v = %v, want %v", offset, got, want)
		}
	}
}
