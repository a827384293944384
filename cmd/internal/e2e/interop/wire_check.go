package main

import (
	"errors"
	"fmt"
)

// checkCounts checks that the packet capture has at least as many PDUs as the test clients
// reported. An empty capture fails this check.
func (w *wire) checkCounts(records []record) error {
	want := map[int64]int{}
	expect := func(id int64, n int) { want[id] += n; want[id|response] += n }
	expect(enquireLink, 1)
	for _, rec := range records {
		for _, how := range rec.client.binds {
			expect(map[string]int64{"transceiver": bindTransceiver, "transmitter": bindTransmitter, "receiver": bindReceiver}[how], 1)
			expect(unbind, 1)
		}
		for _, e := range rec.events {
			switch e.Event {
			case eventResp:
				expect(submitSM, 1)
			case eventReceipt:
				expect(deliverSM, 1)
			}
		}
		if rec.client.operates {
			for _, op := range operations() {
				expect(op.command, 1)
			}
		}
	}
	names, got := commandNames(), w.counts()
	for id, n := range want {
		if got[id] < n {
			return fmt.Errorf("got %d %s (0x%08x), want at least %d", got[id], names[id&^response], id, n)
		}
	}
	if got[submitSM] == 0 || got[deliverSM] == 0 {
		return errors.New("the capture has no submit_sm or no deliver_sm")
	}
	return nil
}

// checkAnswers checks that each request has exactly one response with the same sequence_number.
// A missing response to enquire_link or unbind is allowed, because some clients disconnect
// without waiting.
func (w *wire) checkAnswers() error {
	type key struct {
		stream, command, seq int64
		ours                 bool // the daemon sent the request
	}
	open := map[key]int{}
	for i := range w.pdus {
		p := &w.pdus[i]
		k := key{p.stream, p.command(), p.number("smpp.sequence_number"), p.ours}
		if k.command&response == 0 {
			open[k]++
			continue
		}
		k.command, k.ours = k.command&^response, !k.ours
		if open[k] == 0 {
			return fmt.Errorf("frame %d: a response (0x%08x) without a request", p.frame, p.command())
		}
		open[k]--
	}
	for k, n := range open {
		if n != 0 && k.command != unbind && k.command != enquireLink {
			return fmt.Errorf("connection %d: 0x%08x with sequence_number %d is not answered", k.stream, k.command, k.seq)
		}
	}
	return nil
}

// checkMessages checks that each client submitted its messages as the test requested, for
// example in several parts or in UCS-2.
func (w *wire) checkMessages(records []record) error {
	to := map[string][]*wirePDU{}
	for i := range w.pdus {
		if p := &w.pdus[i]; p.command() == submitSM {
			phone := p.text("smpp.destination_addr")
			to[phone] = append(to[phone], p)
		}
	}
	for _, rec := range records {
		for _, m := range rec.messages {
			// Skip refused messages. They all have the same destination, so their PDUs cannot
			// be told apart.
			if m.status != statusOK {
				continue
			}
			if err := checkForm(m, to[m.To]); err != nil {
				return fmt.Errorf("%s, %s: %w", rec.client.name, m.Name, err)
			}
		}
	}
	return nil
}

// udhi is the bit for a user data header in tshark's field smpp.esm.submit.features.
const udhi = 0x1

func checkForm(m message, got []*wirePDU) error {
	if m.Form == "parts" {
		if len(got) < 2 {
			return fmt.Errorf("got %d submit_sm, want several parts", len(got))
		}
	} else if len(got) != 1 {
		return fmt.Errorf("%d submit_sm, want 1", len(got))
	}
	for _, p := range got {
		_, payload := p.fields["smpp.message_payload"]
		ucs2 := p.number("smpp.data_coding")&0x0C == 0x08
		switch {
		case payload != (m.Form == "payload"):
			return fmt.Errorf("frame %d: missing or unexpected message_payload (present = %t)", p.frame, payload)
		case (p.number("smpp.esm.submit.features")&udhi != 0) != (m.Form == "parts"):
			return fmt.Errorf("frame %d: missing or unexpected user data header", p.frame)
		case (m.Form == "flash") != (p.number("smpp.data_coding") >= 0x10):
			return fmt.Errorf("frame %d: unexpected data_coding %#x", p.frame, p.number("smpp.data_coding"))
		case ucs2 != (m.Coding == "ucs2"):
			return fmt.Errorf("frame %d: unexpected data_coding %#x", p.frame, p.number("smpp.data_coding"))
		}
	}
	return nil
}

// checkReceipts checks that each requested receipt arrives exactly once, after its
// submit_sm_resp. Both the receipt's text and its receipted_message_id TLV must contain the
// message_id. A receipt that was not requested is an error. A receipt that the client refuses
// for lack of TLVs must come again.
func (w *wire) checkReceipts() error {
	type request struct{ stream, seq int64 }
	// Record whether each pending request wants a receipt. One key can have several requests,
	// because the client gosmpp reuses sequence numbers.
	asked := map[request][]bool{}
	waiting := map[string]bool{}
	version := map[int64]int64{}    // interface_version by connection
	carried := map[request]string{} // the message_id in each deliver_sm
	needsTLVs := map[int64]bool{}   // by connection
	for i := range w.pdus {
		p := &w.pdus[i]
		r := request{p.stream, p.number("smpp.sequence_number")}
		id := p.text("smpp.message_id")
		switch p.command() {
		case bindReceiver, bindTransmitter, bindTransceiver:
			version[p.stream] = p.number("smpp.interface_version")
		case submitSM, dataSM:
			asked[r] = append(asked[r], p.number("smpp.regdel.receipt") == 1)
		case submitSM | response, dataSM | response:
			wants := len(asked[r]) > 0 && asked[r][0]
			if len(asked[r]) > 0 {
				asked[r] = asked[r][1:]
			}
			if _, twice := waiting[id]; twice {
				return fmt.Errorf("frame %d: duplicate message_id %s", p.frame, id)
			}
			if id != "" && wants {
				waiting[id] = true
			}
		case deliverSM:
			id, err := p.receipt(version[p.stream], needsTLVs[p.stream])
			if err != nil {
				return fmt.Errorf("frame %d: %w", p.frame, err)
			}
			if !waiting[id] {
				return fmt.Errorf("frame %d: the receipt for %s is too early, repeated, or not requested", p.frame, id)
			}
			waiting[id], carried[r] = false, id
		case deliverSM | response:
			if p.missesTLVs() {
				waiting[carried[r]], needsTLVs[p.stream] = true, true
			}
		}
	}
	for id, waits := range waiting {
		if waits {
			return fmt.Errorf("no receipt for message %s", id)
		}
	}
	return nil
}

// missesTLVs reports whether p refuses a receipt for lack of TLVs.
func (p *wirePDU) missesTLVs() bool {
	return p.command() == deliverSM|response && p.number("smpp.command_status") == statusInvTLVs
}

// The receipt method returns the message_id in the text of a receipt. For an SMPP 3.4 client,
// receipted_message_id must have the same value. For an older client, the receipt must have no
// TLVs, unless the client has shown that it needs them.
func (p *wirePDU) receipt(version int64, needsTLVs bool) (id string, err error) {
	f := appendixB.FindStringSubmatch(p.text("smpp.message"))
	if f == nil {
		return "", errors.New("the deliver_sm is not a receipt")
	}
	_, any := p.fields["smpp.opt_params"]
	tlv := p.text("smpp.receipted_message_id")
	switch {
	case version < 0x34 && any && !needsTLVs:
		return "", fmt.Errorf("the receipt has TLVs, but the client's interface_version is %#x", version)
	case (version >= 0x34 || any) && tlv != f[1]:
		return "", fmt.Errorf("the id %s in the text differs from receipted_message_id", f[1])
	}
	return f[1], nil
}

// checkStandardTLVs checks that the daemon sends no vendor-specific TLVs. Such TLVs crash
// python-smpplib.
func (w *wire) checkStandardTLVs() error {
	for _, p := range w.pdus {
		if _, vendor := p.fields["smpp.vendor_op"]; vendor && p.ours {
			return fmt.Errorf("frame %d: the daemon sent a vendor-specific optional parameter", p.frame)
		}
	}
	return nil
}

// checkOldVersions checks that clients older than SMPP 3.4 get only short message_ids, and no
// optional parameters except in receipts, which checkReceipts checks.
func (w *wire) checkOldVersions() error {
	const longestID = 8
	old := map[int64]bool{} // keyed by connection
	for _, p := range w.pdus {
		switch p.command() {
		case bindReceiver, bindTransmitter, bindTransceiver:
			old[p.stream] = p.number("smpp.interface_version") < 0x34
		}
		if !p.ours || !old[p.stream] {
			continue
		}
		if _, has := p.fields["smpp.opt_params"]; has && p.command() != deliverSM {
			return fmt.Errorf("frame %d: the daemon sent optional parameters to a client older than SMPP 3.4", p.frame)
		}
		if id := p.text("smpp.message_id"); len(id) > longestID {
			return fmt.Errorf("frame %d: message_id %s has more than %d characters", p.frame, id, longestID)
		}
	}
	return nil
}
