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
		if own := b.recordDeliveredLocked(); own != tt.own {
			t.Errorf("%s: acknowledged = %v, want %v", tt.name, own, tt.own)
		}
	}
}
