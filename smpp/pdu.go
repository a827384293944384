package smpp

import "encoding/binary"

// HeaderLen is the length of every PDU's header.
const HeaderLen = 16

// A Header is the first 16 octets of a PDU (SMPP 3.4, 3.2).
type Header struct {
	Length   uint32 // command_length, including the header
	ID       CommandID
	Status   Status
	Sequence uint32
}

// parseHeader reads the header at the front of b, which has at least HeaderLen octets.
func parseHeader(b []byte) Header {
	_ = b[HeaderLen-1]
	return Header{
		Length:   binary.BigEndian.Uint32(b),
		ID:       CommandID(binary.BigEndian.Uint32(b[4:])),
		Status:   Status(binary.BigEndian.Uint32(b[8:])),
		Sequence: binary.BigEndian.Uint32(b[12:]),
	}
}

// A PDU is the body of one command. Only types in this package implement the interface.
type PDU interface {
	// CommandID returns the PDU's command_id.
	CommandID() CommandID
	// AppendBody appends the encoded body to b. It may silently truncate an invalid field. To
	// detect invalid fields, call the type's Check method first.
	AppendBody(b []byte) []byte

	decode(body string) error
}

// Append appends a whole PDU to b.
func Append(b []byte, st Status, seq uint32, p PDU) []byte {
	start := len(b)
	b = AppendHeader(b, p.CommandID(), st, seq)
	b = p.AppendBody(b)
	return setLength(b, start)
}

// AppendHeader appends a PDU without a body, such as an error response, to b.
func AppendHeader(b []byte, id CommandID, st Status, seq uint32) []byte {
	return append(b,
		0, 0, 0, HeaderLen,
		byte(id>>24), byte(id>>16), byte(id>>8), byte(id),
		byte(st>>24), byte(st>>16), byte(st>>8), byte(st),
		byte(seq>>24), byte(seq>>16), byte(seq>>8), byte(seq))
}

// setLength writes the command_length of the PDU in b[start:].
func setLength(b []byte, start int) []byte {
	binary.BigEndian.PutUint32(b[start:], uint32(len(b)-start))
	return b
}

// Decode decodes the body of the PDU with header h. It copies body, so the caller may reuse
// that slice. The error is a *StatusError with the matching SMPP status, such as StatusInvCmdID
// for an unknown command.
//
// To save an allocation, use [SubmitSM.Decode], which decodes into an existing value.
func Decode(h Header, body []byte) (PDU, error) {
	p := NewPDU(h.ID)
	if p == nil {
		return nil, statusErrorf(StatusInvCmdID, "no such command: %s", h.ID)
	}
	if err := p.decode(string(body)); err != nil {
		return nil, err
	}
	return p, nil
}

// NewPDU returns an empty PDU for a command. It returns nil for an unknown command.
func NewPDU(id CommandID) PDU {
	if id.IsResponse() {
		return newResponse(id)
	}
	switch id {
	case BindReceiverID, BindTransmitterID, BindTransceiverID:
		return &Bind{Type: bindTypeOf(id)}
	case SubmitSMID:
		return new(SubmitSM)
	case SubmitMultiID:
		return new(SubmitMulti)
	case DataSMID:
		return new(DataSM)
	case DeliverSMID:
		return new(DeliverSM)
	case QuerySMID:
		return new(QuerySM)
	case CancelSMID:
		return new(CancelSM)
	case ReplaceSMID:
		return new(ReplaceSM)
	case UnbindID:
		return new(Unbind)
	case EnquireLinkID:
		return new(EnquireLink)
	case OutbindID:
		return new(Outbind)
	case AlertNotificationID:
		return new(AlertNotification)
	}
	return nil
}

func newResponse(id CommandID) PDU {
	switch id {
	case BindReceiverRespID, BindTransmitterRespID, BindTransceiverRespID:
		return &BindResp{Type: bindTypeOf(id)}
	case SubmitSMRespID:
		return new(SubmitSMResp)
	case SubmitMultiRespID:
		return new(SubmitMultiResp)
	case DataSMRespID:
		return new(DataSMResp)
	case DeliverSMRespID:
		return new(DeliverSMResp)
	case QuerySMRespID:
		return new(QuerySMResp)
	case CancelSMRespID:
		return new(CancelSMResp)
	case ReplaceSMRespID:
		return new(ReplaceSMResp)
	case UnbindRespID:
		return new(UnbindResp)
	case EnquireLinkRespID:
		return new(EnquireLinkResp)
	case GenericNackID:
		return new(GenericNack)
	}
	return nil
}

// noBody is embedded in the PDUs that consist of a header only. If a peer sends a body anyway,
// the body is ignored.
type noBody struct{}

// AppendBody returns b unchanged, because the PDU has no body.
func (noBody) AppendBody(b []byte) []byte { return b }

func (noBody) decode(string) error { return nil }

// An Unbind ends a session from either side (SMPP 3.4, 4.2).
type Unbind struct{ noBody }

// An UnbindResp answers an Unbind.
type UnbindResp struct{ noBody }

// An EnquireLink asks whether the peer is alive (SMPP 3.4, 4.11).
type EnquireLink struct{ noBody }

// An EnquireLinkResp answers an EnquireLink.
type EnquireLinkResp struct{ noBody }

// A GenericNack answers an unknown command or an invalid header (SMPP 3.4, 4.3).
type GenericNack struct{ noBody }

// CommandID returns the command_id of unbind.
func (*Unbind) CommandID() CommandID { return UnbindID }

// CommandID returns the command_id of unbind_resp.
func (*UnbindResp) CommandID() CommandID { return UnbindRespID }

// CommandID returns the command_id of enquire_link.
func (*EnquireLink) CommandID() CommandID { return EnquireLinkID }

// CommandID returns the command_id of enquire_link_resp.
func (*EnquireLinkResp) CommandID() CommandID { return EnquireLinkRespID }

// CommandID returns the command_id of generic_nack.
func (*GenericNack) CommandID() CommandID { return GenericNackID }
