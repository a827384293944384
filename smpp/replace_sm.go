package smpp

// A ReplaceSM is a replace_sm (SMPP 3.4, 4.10.1). Its text uses the data_coding of the original
// message.
type ReplaceSM struct {
	MessageID            string
	SourceAddrTON        byte
	SourceAddrNPI        byte
	SourceAddr           string
	ScheduleDeliveryTime string
	ValidityPeriod       string
	RegisteredDelivery   byte
	SMDefaultMsgID       byte
	ShortMessage         string
	TLVs                 TLVs // SMPP 3.4 defines no TLVs for replace_sm. SMPP 5.0 defines message_payload.
}

// CommandID returns the command_id of replace_sm.
func (*ReplaceSM) CommandID() CommandID { return ReplaceSMID }

// AppendBody appends the encoded body to b.
func (m *ReplaceSM) AppendBody(b []byte) []byte {
	b = appendCString(b, m.MessageID)
	b = append(b, m.SourceAddrTON, m.SourceAddrNPI)
	b = appendCString(b, m.SourceAddr)
	b = appendCString(b, m.ScheduleDeliveryTime)
	b = appendCString(b, m.ValidityPeriod)
	b = append(b, m.RegisteredDelivery, m.SMDefaultMsgID)
	b = appendShortMessage(b, m.ShortMessage)
	return append(b, m.TLVs...)
}

// Check returns a *StatusError if a field is too long or malformed.
func (m *ReplaceSM) Check() error {
	return firstError(
		checkShortMessage(m.ShortMessage), m.TLVs.check(),
		fieldMessageID.check(m.MessageID), fieldSourceAddr.check(m.SourceAddr),
		fieldSchedule.check(m.ScheduleDeliveryTime), fieldValidity.check(m.ValidityPeriod))
}

func (m *ReplaceSM) decode(body string) error {
	c := cursor{rest: body}
	m.MessageID = c.cstring(&fieldMessageID)
	m.SourceAddrTON = c.octet()
	m.SourceAddrNPI = c.octet()
	m.SourceAddr = c.cstring(&fieldSourceAddr)
	m.ScheduleDeliveryTime = c.timeString(&fieldSchedule)
	m.ValidityPeriod = c.timeString(&fieldValidity)
	m.RegisteredDelivery = c.octet()
	m.SMDefaultMsgID = c.octet()
	m.ShortMessage = c.shortMessage()
	m.TLVs = c.tlvs()
	return c.err
}

// A ReplaceSMResp answers a ReplaceSM (SMPP 3.4, 4.10.2).
type ReplaceSMResp struct{ noBody }

// CommandID returns the command_id of replace_sm_resp.
func (*ReplaceSMResp) CommandID() CommandID { return ReplaceSMRespID }
