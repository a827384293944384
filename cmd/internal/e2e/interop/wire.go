package main

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// These command_ids are counted in the packet capture (SMPP 3.4, 5.1.2.1).
const (
	bindReceiver    = 0x01
	bindTransmitter = 0x02
	querySM         = 0x03
	submitSM        = 0x04
	deliverSM       = 0x05
	unbind          = 0x06
	replaceSM       = 0x07
	cancelSM        = 0x08
	bindTransceiver = 0x09
	enquireLink     = 0x15
	submitMulti     = 0x21
	dataSM          = 0x103
	response        = 0x80000000 // set in the command_id of every response
)

// commandNames returns the names of the SMPP commands that the interoperability test uses.
func commandNames() map[int64]string {
	return map[int64]string{
		bindReceiver: "bind_receiver", bindTransmitter: "bind_transmitter", bindTransceiver: "bind_transceiver",
		submitSM: "submit_sm", deliverSM: "deliver_sm", unbind: "unbind", enquireLink: "enquire_link",
		querySM: "query_sm", replaceSM: "replace_sm", cancelSM: "cancel_sm", submitMulti: "submit_multi", dataSM: "data_sm",
	}
}

// A wirePDU is one SMPP PDU as tshark dissected it.
type wirePDU struct {
	frame, stream int64
	ours          bool // sent by the daemon
	fields        map[string]node
}

func (p *wirePDU) number(field string) int64 {
	n, ok := p.fields[field]
	if !ok {
		return -1
	}
	return n.number()
}

func (p *wirePDU) text(field string) string {
	n := p.fields[field]
	return n.text()
}

func (p *wirePDU) command() int64 { return p.number("smpp.command_id") }

// A way is one direction of one connection.
type way struct {
	stream int64
	ours   bool
}

// octets holds two byte counts of one stream: the size of its TCP data, and the sum of its PDU
// lengths.
type octets struct{ tcp, smpp int64 }

// wire is everything that was captured.
type wire struct {
	pdus   []wirePDU
	octets map[way]octets
	faults []string // problems that tshark reported
}

// These are severity levels of tshark's diagnostics ("expert notes"). A warning fails the test
// only if the daemon sent the packet. Client packets can cause harmless warnings, for example
// about a NUL byte in a message text.
const (
	severityWarn  = 0x00600000
	severityError = 0x00800000
)

// add records one dissected packet.
func (w *wire) add(packet *node, port string) {
	if w.octets == nil {
		w.octets = map[way]octets{}
	}
	tcp, smpp := map[string]node{}, []*node{}
	for i := range packet.Protos {
		switch p := &packet.Protos[i]; p.Name {
		case "tcp":
			p.walk(func(n *node) { tcp[n.Name] = *n })
		case "smpp":
			smpp = append(smpp, p)
		}
	}
	at := func(name string) int64 { n := tcp[name]; return n.number() }
	to := way{stream: at("tcp.stream"), ours: tcp["tcp.srcport"].Show == port}
	limit := int64(severityError)
	if to.ours {
		limit = severityWarn
	}
	frame := w.complain(packet, limit)
	count := w.octets[to]
	if n := at("tcp.len"); n > 0 {
		// The highest sequence number gives the stream's size without retransmissions. tcp.seq
		// starts at 1.
		count.tcp = max(count.tcp, at("tcp.seq")+n-1)
	}
	for _, s := range smpp {
		p := wirePDU{frame: frame, stream: to.stream, ours: to.ours, fields: map[string]node{}}
		s.walk(func(n *node) { p.fields[n.Name] = *n })
		count.smpp += p.number("smpp.command_length")
		w.pdus = append(w.pdus, p)
	}
	w.octets[to] = count
}

// complain records the problems that tshark found in a packet, and returns the frame number. A
// problem is malformed data, or an expert note of at least the given severity. Notes about TCP
// are ignored, because retransmissions are normal on a busy machine.
func (w *wire) complain(packet *node, limit int64) (frame int64) {
	// tshark prints a note's text before its severity, so the latest text is remembered here.
	note := ""
	look := func(n *node) {
		var fault string
		switch {
		case n.Name == "frame.number":
			frame = n.number()
		case n.Name == "_ws.expert.message":
			note = n.Show
		case n.Name == "_ws.malformed", n.Name == "_ws.unreassembled", n.Name == "_ws.short":
			fault = fmt.Sprintf("frame %d: %s", frame, n.Name)
		case n.Name == "_ws.expert.severity" && n.number() >= limit:
			fault = fmt.Sprintf("frame %d: %s", frame, note)
		}
		if fault != "" && !slices.Contains(w.faults, fault) {
			w.faults = append(w.faults, fault)
		}
	}
	for i := range packet.Protos {
		if p := &packet.Protos[i]; p.Name != "tcp" {
			p.walk(look)
		}
	}
	return frame
}

// check runs all checks on the captured traffic.
func (w *wire) check(r *report, records []record) {
	const who = "wire"
	fmt.Println(w.summary())
	r.check(who, "tshark has nothing to complain about", joined(w.faults))
	r.check(who, "every octet of TCP is in a PDU", w.checkOctets())
	r.check(who, "all PDUs that the clients report are captured", w.checkCounts(records))
	r.check(who, "every request answered once, nothing else answered", w.checkAnswers())
	r.check(who, "every message as its client was asked to send it", w.checkMessages(records))
	r.check(who, "every requested receipt follows its submit_sm_resp and has its id", w.checkReceipts())
	r.check(who, "only standard optional parameters", w.checkStandardTLVs())
	r.check(who, "SMPP 3.3 gets no optional parameters, and short message_ids", w.checkOldVersions())
}

// joined returns an error that gives the number of problems and quotes the first five. It
// returns nil for an empty list.
func joined(list []string) error {
	if len(list) == 0 {
		return nil
	}
	return fmt.Errorf("%d: %s", len(list), strings.Join(list[:min(len(list), 5)], "; "))
}

// counts returns the number of PDUs for each command_id.
func (w *wire) counts() map[int64]int {
	n := map[int64]int{}
	for i := range w.pdus {
		n[w.pdus[i].command()]++
	}
	return n
}

// summary formats the PDU counts in one line.
func (w *wire) summary() string {
	names, n := commandNames(), w.counts()
	var parts []string
	for _, id := range slices.SortedFunc(maps.Keys(n), func(a, b int64) int {
		return cmp.Or(cmp.Compare(a&^response, b&^response), cmp.Compare(a, b))
	}) {
		name := cmp.Or(names[id&^response], fmt.Sprintf("0x%08x", id))
		if id&response != 0 {
			name += "_resp"
		}
		parts = append(parts, fmt.Sprintf("%d %s", n[id], name))
	}
	return fmt.Sprintf("\n%d PDUs: %s", len(w.pdus), strings.Join(parts, ", "))
}

// checkOctets checks that all TCP data was dissected as SMPP.
func (w *wire) checkOctets() error {
	total := int64(0)
	for to, n := range w.octets {
		if n.tcp != n.smpp {
			return fmt.Errorf("connection %d: %d octets of TCP, %d of SMPP", to.stream, n.tcp, n.smpp)
		}
		total += n.smpp
	}
	if total == 0 {
		return errors.New("nothing was captured")
	}
	return nil
}
