package simulation

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"smppbridge/smpp"
)

// An esme is an account's SMPP client. It keeps several binds, to any nodes.
type esme struct {
	*simulation
	account      int
	transmitters []*session // guarded by simulation.mu
}

// A session is one bind. Its fields are guarded by simulation.mu.
type session struct {
	conn     net.Conn
	node     string
	began    moment
	sequence uint32
	pending  map[uint32]*pendingRequest
	vanished bool
	record   bind
}

type pendingRequest struct {
	exchanges []*exchange // one for each destination
	phones    []string
	done      chan struct{}
}

func (e *esme) run(ctx context.Context) {
	d := newDice(e.seed, fmt.Sprint("binds ", e.account))
	var running sync.WaitGroup
	for i, kind := range pick(d,
		[]smpp.BindType{smpp.Transceiver, smpp.Transceiver},
		[]smpp.BindType{smpp.Transceiver, smpp.Transmitter},
		[]smpp.BindType{smpp.Transmitter, smpp.Transmitter, smpp.Receiver},
	) {
		d := newDice(e.seed, fmt.Sprint("bind ", e.account, i))
		running.Go(func() {
			for sleep(ctx, d.duration(50*ms, 400*ms)) {
				e.bind(ctx, d, kind)
			}
		})
	}
	running.Wait()
}

// bind runs one session to its end.
func (e *esme) bind(ctx context.Context, d *dice, kind smpp.BindType) {
	n := e.anyNode(d)
	conn, err := e.outside.Dial(ctx, "tcp", n.addr(smppPort))
	if err != nil {
		return
	}
	s := &session{conn: conn, node: n.id(), began: e.now(), sequence: 1, pending: map[uint32]*pendingRequest{}}
	defer e.locked(func() { e.endLocked(s) })
	defer context.AfterFunc(ctx, func() { e.locked(s.vanishLocked) })()
	if kind != smpp.Transmitter {
		asked := &bind{span: span{e.now(), never}, account: e.account, node: s.node}
		e.locked(func() { e.asked = append(e.asked, asked) })
		defer e.locked(func() { asked.to = e.now() })
	}
	conn.Write(smpp.Append(nil, 0, 1, &smpp.Bind{Type: kind, SystemID: e.first.accounts[e.account].name, Password: password, InterfaceVersion: 0x34}))
	reader := smpp.NewReader(conn, 1<<16)
	if h, _, err := reader.Next(); err != nil || h.Status != smpp.StatusOK {
		return
	}
	if kind != smpp.Receiver {
		e.locked(func() { e.transmitters = append(e.transmitters, s) })
	}
	if kind != smpp.Transmitter {
		e.locked(func() {
			s.record = bind{span: span{e.now(), never}, account: e.account, node: s.node}
			e.binds = append(e.binds, &s.record)
		})
	}
	for {
		h, body, err := reader.Next()
		if err != nil {
			return
		}
		e.locked(func() { e.handleLocked(d, s, h, body) })
	}
}

func (s *session) vanishLocked() {
	s.vanished = true
	s.conn.Close()
}

func (e *esme) retireLocked(s *session) {
	s.record.to = min(s.record.to, e.now())
	e.transmitters = slices.DeleteFunc(e.transmitters, func(o *session) bool { return o == s })
}

func (e *esme) endLocked(s *session) {
	s.conn.Close()
	e.retireLocked(s)
	for _, r := range s.pending {
		for _, x := range r.exchanges {
			x.broken, x.vanished = e.now(), s.vanished
		}
		close(r.done)
	}
}

func (e *esme) handleLocked(d *dice, s *session, h smpp.Header, body []byte) {
	switch {
	case h.ID.IsResponse():
		e.takeResponseLocked(s, h, body)
	case h.ID == smpp.DeliverSMID:
		e.takeDeliveryLocked(d, s, h, must(smpp.DecodeDelivery(h, body)))
	default:
		if h.ID == smpp.UnbindID {
			e.retireLocked(s)
		}
		s.conn.Write(smpp.AppendHeader(nil, h.ID|1<<31, 0, h.Sequence))
	}
}

func (e *esme) takeResponseLocked(s *session, h smpp.Header, body []byte) {
	r := s.pending[h.Sequence]
	if r == nil {
		e.t.Errorf("at %v, %s sends a response without a request: %+v", e.now(), s.node, h)
		return
	}
	delete(s.pending, h.Sequence)
	defer close(r.done)
	pdu, _ := smpp.Decode(h, body) // A refusal may have no body.
	for i, x := range r.exchanges {
		x.answered, x.status = e.now(), h.Status
		switch resp := pdu.(type) {
		case *smpp.SubmitSMResp:
			x.id = resp.MessageID
		case *smpp.QuerySMResp:
			x.state = resp.MessageState
		case *smpp.SubmitMultiResp:
			x.id = resp.MessageID
			for _, f := range resp.Failed {
				if f.Addr == r.phones[i] {
					x.id, x.status = "", f.Status
				}
			}
		}
	}
}

func (e *esme) takeDeliveryLocked(d *dice, s *session, h smpp.Header, m *smpp.DeliverSM) {
	arrival := delivery{at: e.now(), account: e.account, node: s.node}
	careless := e.stormy() && e.has(unanswered)
	deaf := careless && e.account == 1 && e.seed%3 == 0 // It must not hurt the other accounts.
	arrivals := &s.record.answered
	switch {
	case e.stormy() && e.has(vanishing) && d.percent(2):
		s.vanishLocked()
	case deaf, careless && d.percent(6):
		arrivals = &s.record.ignored
	case careless && d.percent(6):
		s.conn.Write(smpp.Append(nil, pick(d, smpp.StatusXTAppn, smpp.StatusThrottled, smpp.StatusMsgQFul), h.Sequence, &smpp.DeliverSMResp{}))
	default:
		_, err := s.conn.Write(smpp.Append(nil, 0, h.Sequence, &smpp.DeliverSMResp{}))
		arrival.acknowledged = err == nil
	}
	*arrivals = append(*arrivals, e.now())
	if m.ESMClass&smpp.ESMClassReceipt == 0 {
		e.noteReply(arrival, m.SourceAddr, m.DestinationAddr, must(smpp.DecodeText(m.DataCoding, smpp.AlphabetGSM7, m.ShortMessage)))
		return
	}
	r := must(smpp.ParseReceipt(m.ShortMessage, time.UTC))
	if state, _ := m.TLVs.Get(smpp.TagMessageState); state != string([]byte{byte(r.State)}) {
		e.t.Errorf("the receipt %q has the message_state %x", m.ShortMessage, state)
	}
	got := &result{delivery: arrival, id: r.MessageID, state: r.State, err: r.Err}
	for _, request := range s.pending {
		got.overtakes = append(got.overtakes, request.exchanges...)
	}
	e.noteResult(got, m.DestinationAddr, m.SourceAddr)
}

// request writes a PDU on any bind, and returns a function that waits for the response. The
// function "note" adds the request to the history. It is not called if there is no bind.
func (e *esme) request(d *dice, m *message, pdu smpp.PDU, note func(node string) []*exchange) (wait func()) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.transmitters) == 0 {
		return func() {}
	}
	s := pick(d, e.transmitters...)
	if m.inOrder {
		if s = e.transmitters[0]; len(m.submits) > 0 && m.submits[0].bound != s.began {
			return func() {} // The text's bind has ended.
		}
	}
	r := &pendingRequest{exchanges: note(s.node), done: make(chan struct{})}
	for _, x := range r.exchanges {
		x.bound = s.began
	}
	for _, member := range m.group {
		r.phones = append(r.phones, member.phone)
	}
	s.sequence++
	s.pending[s.sequence] = r
	s.conn.Write(smpp.Append(nil, 0, s.sequence, pdu))
	if e.stormy() && e.has(vanishing) && d.percent(1) {
		time.AfterFunc(d.duration(0, 4*e.latency), func() { e.locked(s.vanishLocked) })
	}
	return func() { <-r.done }
}

func (e *esme) submit(d *dice, m *message) {
	sm := smpp.SubmitSM{
		SourceAddr: m.source, DestinationAddr: m.phone, RegisteredDelivery: m.receipts,
		DataCoding: smpp.DataCodingUCS2, ShortMessage: ucs2(m.text(m.token)),
		ScheduleDeliveryTime: e.smppTime(m.sendAt), ValidityPeriod: e.smppTime(m.expires),
	}
	note := func(node string) []*exchange { return e.noteSubmit(m, node) }
	switch {
	case m.parts > 1:
		e.submitParts(d, m, sm)
	case len(m.group) > 1:
		multi := &smpp.SubmitMulti{Message: sm}
		for _, member := range m.group {
			multi.Destinations = append(multi.Destinations, smpp.Destination{Addr: member.phone})
		}
		e.request(d, m, multi, note)()
	default:
		e.request(d, m, &sm, note)()
	}
}

// submitParts sends the parts in any order and over any binds, unless the message is inOrder. Rarely
// it forgets one.
func (e *esme) submitParts(d *dice, m *message, whole smpp.SubmitSM) {
	m.reference = byte(d.number(0, 255))
	if e.has(fixedReference) && m.account >= 2 {
		m.reference = 1
	}
	first, total := pick(d, 0, 0, 1), m.parts
	if m.inOrder {
		first = 0
	}
	if d.percent(2) {
		total--
	}
	for i := range total {
		i = (first + i) % m.parts
		part, text := whole, m.pieces()[i]
		part.ESMClass, part.ShortMessage = smpp.ESMClassUDHI, ucs2(text)
		if e.has(mixedAlphabets) && text == m.token {
			part.DataCoding, part.ShortMessage = byte(m.account%2), text // the default alphabet, or ASCII
		}
		part.ShortMessage = string([]byte{5, 0, 3, m.reference, byte(m.parts), byte(i + 1)}) + part.ShortMessage
		wait := e.request(d, m, &part, func(node string) []*exchange {
			list := e.noteSubmit(m, node)
			list[0].part = i + 1
			return list
		})
		if !m.inOrder {
			defer wait()
		} else if wait(); count(m.submits, (*exchange).ok) <= i {
			return
		}
		time.Sleep(pick(d, 0, d.duration(0, 200*ms)))
	}
}

// pieces returns the texts of the parts. All texts of a class share the first one, and the third.
func (m *message) pieces() []string {
	before, after, _ := strings.Cut(m.text(m.token), m.token)
	if m.parts == 2 {
		return []string{before + m.token[:2], m.token[2:] + after}
	}
	return []string{before, m.token, after}
}

func (e *esme) cancel(d *dice, m *message) {
	pdu := &smpp.CancelSM{MessageID: m.submits[0].id, SourceAddr: m.source, DestinationAddr: m.phone}
	if m.parts == 1 && d.percent(30) {
		pdu.MessageID = ""
	}
	e.request(d, m, pdu, func(node string) []*exchange { return e.noteExchange(&m.cancels, node) })()
}

func (e *esme) replace(d *dice, m *message, token string) {
	pdu := &smpp.ReplaceSM{MessageID: m.submits[0].id, SourceAddr: m.source, RegisteredDelivery: m.receipts, ShortMessage: ucs2(m.text(token))}
	e.request(d, m, pdu, func(node string) []*exchange {
		m.replace, m.newToken = &exchange{sent: e.now(), node: node}, token
		e.byToken[recipient{token, m.phone}] = m
		return []*exchange{m.replace}
	})()
}

func (e *esme) lookUp(d *dice, m *message) {
	if len(m.group) == 1 { // query_sm has one state for all destinations.
		pdu := &smpp.QuerySM{MessageID: m.submits[0].id, SourceAddr: m.source}
		e.request(d, m, pdu, func(node string) []*exchange { return e.noteExchange(&m.lookups, node) })()
	}
}

// noteExchange adds a new exchange to a list. The caller holds simulation.mu.
func (s *simulation) noteExchange(list *[]*exchange, node string) []*exchange {
	x := &exchange{sent: s.now(), node: node}
	*list = append(*list, x)
	return []*exchange{x}
}

func (s *simulation) smppTime(t moment) string {
	if t == 0 {
		return ""
	}
	return smpp.FormatTime(s.start.Add(t))
}

func ucs2(text string) string {
	return must(smpp.EncodeText(smpp.DataCodingUCS2, smpp.AlphabetGSM7, text))
}
