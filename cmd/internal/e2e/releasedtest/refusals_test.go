package releasedtest

import (
	"encoding/json"
	"slices"
	"strings"
	"syscall"
	"testing"

	"smppbridge/bridge/journal/refusallog"
	"smppbridge/bridge/observe/refusal"
	"smppbridge/smpp"
)

// Both releases write refused.db in turn, and search each other's file. A record keeps the facts
// that its writer gave it, and never gets those of another record.
func TestRefusalsSurviveUpgradeAndRollback(t *testing.T) {
	t.Parallel()
	old := newestRelease(t)
	held := workingTree()
	held.version = old.version
	policy := strings.NewReplacer("[速通银行]", "[速通银行, 药房]", "sign_name:", "signatures: [速通银行], sign_name:").Replace(dataPolicy)
	n := newNode(t, old.version, policy, false)
	n.start(old)
	n.refuseSignature("13800000001")
	before := n.refusals()[0]
	member := n.join("n2", old)
	restart := func(b build) {
		n.stop(syscall.SIGTERM)
		n.start(b)
	}

	restart(held) // The member holds the cluster version.
	n.refuseSignature("13800000002")
	member.refuseSignature("13800000003")
	member.wantRefusals("13800000003", "13800000002", "13800000001")
	mixed := n.wantRefusals("13800000003", "13800000002", "13800000001")
	wantFacts(t, mixed[0], before.Facts)
	wantFacts(t, mixed[2], before.Facts)
	if got := mixed[1]; got.Facts.Cause != refusal.CauseForbidden || got.Facts.Signature != "药房" || got.Detail != before.Detail {
		t.Errorf("new record = %+v, want the forbidden signature, and the detail %q", got, before.Detail)
	}
	n.refuseSignature("13800000004")

	restart(old)
	n.smppctl("forget", "13800000004", "--now", "--yes") // The next record reuses its id.
	n.refuseSignature("13800000005")
	n.wantRefusals("13800000005", "13800000003", "13800000002", "13800000001")

	restart(held)
	again := n.wantRefusals("13800000005", "13800000003", "13800000002", "13800000001")
	wantFacts(t, again[0], before.Facts)
	wantFacts(t, again[2], mixed[1].Facts)
}

// refuseSignature submits a text with a signature that the account may not use.
func (n *node) refuseSignature(to string) {
	n.t.Helper()
	sender := dialSMPP(n, "shop", smpp.Transmitter, 0x34, nil)
	defer sender.conn.Close()
	text := encode(ucs2, "【药房】Your coupon C1 is ready.")
	r := sender.ask(&smpp.SubmitSM{DestinationAddr: to, DataCoding: smpp.DataCodingUCS2, ShortMessage: text})
	if r.status != smpp.StatusInvDftMsgID {
		n.t.Fatalf("status of a submit = %v, want %v", r.status, smpp.StatusInvDftMsgID)
	}
}

// refusals returns the records of all nodes, newest first.
func (n *node) refusals() []refusallog.Record {
	n.t.Helper()
	var page refusallog.Page
	n.await("all nodes respond to a search for refusals", func() bool {
		page = refusallog.Page{}
		must(n.t, json.Unmarshal([]byte(n.admin("POST", "/v1/messages/refused", `{"unmasked":true}`)), &page))
		return len(page.Unanswered) == 0
	})
	if len(page.Lost) > 0 {
		n.t.Errorf("lost records = %+v, want none", page.Lost)
	}
	return page.Refused
}

func (n *node) wantRefusals(phones ...string) []refusallog.Record {
	n.t.Helper()
	records := n.refusals()
	if !slices.EqualFunc(records, phones, func(r refusallog.Record, phone string) bool { return r.Phone == phone }) {
		n.t.Fatalf("records = %+v, want those of %v", records, phones)
	}
	return records
}

func wantFacts(t *testing.T, r refusallog.Record, want refusal.Facts) {
	t.Helper()
	if r.Facts != want {
		t.Errorf("facts of %s = %+v, want %+v", r.Phone, r.Facts, want)
	}
}
