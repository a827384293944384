package delivery

import (
	"strings"
	"testing"
	"time"

	"smppbridge/store"
)

func TestMailboxSkipsAnAccountWithAWebhook(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		usePolicy := func(doc string) {
			r.apply(&store.PutPolicy{Base: r.node.Store.Policy().Version, Doc: []byte(doc)})
			if err := r.policy.Reload(); err != nil {
				t.Fatal(err)
			}
		}
		e, original := r.receive("any", time.Millisecond), string(r.node.Store.Policy().Doc)
		pass(time.Second)
		usePolicy(strings.Replace(original, "any,", `any, bind: {types: [http]}, webhook: "http://127.0.0.1/sms",`, 1))
		r.queue("any", 3)
		pass(5 * time.Second)
		during := e.receipts()
		usePolicy(original)
		pass(5 * time.Second)
		if during != 0 || e.receipts() != 3 {
			t.Errorf("the SMPP receiver got %d receipts while the account had a webhook, and %d in the end; want 0 and 3", during, e.receipts())
		}
	})
}
