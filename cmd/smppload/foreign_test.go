package main

import (
	"testing"

	"smppbridge/smpp"
)

func TestOnlyOwnReceiptsAreAcknowledged(t *testing.T) {
	texts, err := newTexts(messageOptions{text: "x", source: "1069", destPrefix: "138"}, 5)
	if err != nil {
		t.Fatal(err)
	}
	texts.appendTo(nil, 1, 0)
	b := &bind{run: &run{texts: texts, ledger: newLedger(nil, nil)}}
	b.run.ledger.matches.accept(parseMessageID("0000000001"), 0, 0)
	receipt := func(id, phone string) smpp.DeliverSM {
		submit := &smpp.SubmitSM{SourceAddr: "1069", DestinationAddr: phone, DestAddrTON: destTON, DestAddrNPI: destNPI}
		return *receiptFor(submit, id, reaction{})
	}
	for _, tt := range []struct {
		name string
		pdu  smpp.DeliverSM
		own  bool
	}{
		{"a receipt whose response is lost", receipt("0000000002", "13800000005"), true},
		{"a receipt with wrong addresses", receipt("0000000001", "13900000000"), true},
		{"a client's receipt", receipt("0000000003", "13900000000"), false},
		{"a client's receipt with the same prefix", receipt("0000000004", "13812345678"), false},
		{"a reply", smpp.DeliverSM{SourceAddr: "13800000005", ShortMessage: "TD"}, false},
	} {
		b.deliv = tt.pdu
		b.batch.reset()
		own := b.recordDeliveredLocked()
		counted := len(b.batch.receipts) == 1 && !b.batch.receipts[0].putOff
		if own != tt.own || counted != tt.own {
			t.Errorf("%s: acknowledged = %v, counted = %v, want %v", tt.name, own, counted, tt.own)
		}
	}
}

func TestReceiptsThatWerePutOffAreNotCounted(t *testing.T) {
	for _, tt := range []struct {
		name                string
		accepted            bool
		putOff              []bool // for each copy of the receipt
		received, duplicate uint64
	}{
		{"an earlier run's", false, []bool{true, true, true}, 0, 0},
		{"an earlier run's, to a phone that this run uses later", false, []bool{true, false}, 0, 0},
		{"its own, whose response came on another session meanwhile", true, []bool{true}, 1, 0},
		{"its own, twice", true, []bool{false, false}, 1, 1},
	} {
		l, id := newLedger(nil, nil), parseMessageID("0000000001")
		if tt.accepted {
			l.matches.accept(id, 0, 0)
		}
		for _, putOff := range tt.putOff {
			l.record(&batch{receipts: []receipt{{id: id, state: smpp.StateDelivered, putOff: putOff}}})
		}
		if m := &l.matches; m.receipted != tt.received || m.duplicates != tt.duplicate {
			t.Errorf("%s: %d received and %d duplicates, want %d and %d", tt.name, m.receipted, m.duplicates, tt.received, tt.duplicate)
		}
	}
}
