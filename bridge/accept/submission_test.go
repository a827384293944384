package accept

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/state/statetest"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

const submissionPolicy = `
signatures: [测试]
templates:
  - {code: SMS_1, class: notice, text: "${content}", vars: {content: {kind: free, max: 500}}}
routes:
  - {name: main, endpoint: "127.0.0.1:1"}
accounts:
  - {system_id: any, password_hash: "$argon2id$v=19$m=65536,t=1,p=2$c29tZXNhbHRzb21lc2FsdA$RdescudvJCsgt3ub+b27dEdhdTFzDjBqC4e1AYuGmm0", sign_name: 测试}
`

// The result of estimateMemory must be at least the heap memory that a submission really uses.
func TestMemoryEstimateCoversHeapUse(t *testing.T) {
	current := inForce(t, submissionPolicy)
	acct := current.Load().Accounts["any"]
	const n = 10_000
	list := make([]*submission, n)
	var memBytes int64
	before := heap()
	for i := range list {
		text, err := smpp.EncodeText(smpp.DataCodingUCS2, smpp.AlphabetGSM7, fmt.Sprintf("%0100d", i))
		if err != nil {
			t.Fatal(err)
		}
		sent := smpp.SubmitSM{DestinationAddr: "13800138000", DataCoding: smpp.DataCodingUCS2, ShortMessage: text}
		s := new(submission)
		// Decode the PDU as a real session does, so that its strings share one allocation.
		if err := s.pdu.Decode(sent.AppendBody(nil)); err != nil {
			t.Fatal(err)
		}
		if _, err := current.MaySubmit(acct, &s.message, &s.pdu, time.Now()); err != nil {
			t.Fatal(err)
		}
		s.estimateMemory()
		memBytes += s.memBytes
		list[i] = s
	}
	if grown := int64(heap() - before); grown > memBytes {
		t.Errorf("the heap grew by %d bytes, but the estimate was only %d", grown, memBytes)
	}
	runtime.KeepAlive(list)
}

func heap() int {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc)
}

// inForce creates a test node that uses doc as its policy.
func inForce(t *testing.T, doc string) *policy.Current {
	t.Helper()
	node := statetest.NewNode(t)
	res, err := node.Cluster.Propose(t.Context(), &store.PutPolicy{Doc: []byte(doc)})
	if err != nil || !res.(*store.PolicyResult).OK {
		t.Fatalf("PutPolicy = %v, %v; want success", res, err)
	}
	current := policy.NewCurrent(node, policy.Hooks{
		Missing: func(*configs.Policy) map[string]*policy.Missing { return nil },
		After:   func(*policy.Policy) {},
	}, nil)
	if err := current.Reload(); err != nil {
		t.Fatal(err)
	}
	return current
}
