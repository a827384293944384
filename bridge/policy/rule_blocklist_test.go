package policy

import (
	"strings"
	"testing"

	"smppbridge/bridge/state/statetest"
	"smppbridge/configs"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

func TestBlockStopsAnAcceptedMessage(t *testing.T) {
	node := statetest.NewNode(t)
	if err := node.Announce(t.Context()); err != nil {
		t.Fatal(err)
	}
	current := NewCurrent(node, Hooks{}, nil)
	if _, err := current.LoadPauses(); err != nil {
		t.Fatal(err)
	}
	doc, err := configs.ParsePolicy("test", []byte(strings.ReplaceAll(fieldPolicy, "HASH", testHash)))
	if err != nil {
		t.Fatal(err)
	}
	p, err := compile(1, doc)
	if err != nil {
		t.Fatal(err)
	}
	m, err := p.Accounts["any"].NewMessage(submitSM("hello"), fieldNow)
	if err != nil {
		t.Fatal(err)
	}
	if _, _, end := current.MaySend(p, &m, new(store.Status), fieldNow); end != nil {
		t.Fatalf("before the block, the message ends as %+v", end)
	}
	block := store.PutItem{Space: SpaceBlocklist, Key: m.Phone, Value: []byte("1")}
	if _, err := node.Commit(t.Context(), &store.Put{Items: []store.PutItem{block}}); err != nil {
		t.Fatal(err)
	}
	want := End{Ending: store.EndRejected, Err: errcode.OptedOut}
	if _, _, end := current.MaySend(p, &m, new(store.Status), fieldNow); end == nil || *end != want {
		t.Errorf("after the block, the message ends as %+v, want %+v", end, want)
	}
}
