package smpp

// A QuerySM is a query_sm (SMPP 3.4, 4.8.1).
type QuerySM struct {
	MessageID     string
	SourceAddrTON byte
	SourceAddrNPI byte
	SourceAddr    string
}

// CommandID returns the command_id of query_sm.
func (*QuerySM) CommandID() CommandID { return QuerySMID }

// AppendBody appends the encoded body to b.
func (m *QuerySM) AppendBody(b []byte) []byte {
	b = appendCString(b, m.MessageID)
	b = append(b, m.SourceAddrTON, m.SourceAddrNPI)
	return appendCString(b, m.SourceAddr)
}

// Check returns a *StatusError if a field is too long or malformed.
func (m *QuerySM) Check() error {
	return firstError(fieldMessageID.check(m.MessageID), fieldSourceAddr.check(m.SourceAddr))
}

// decode ignores optional parameters, because the standard defines none for query_sm.
func (m *QuerySM) decode(body string) error {
	c := cursor{rest: body}
	m.MessageID = c.cstring(&fieldMessageID)
	m.SourceAddrTON = c.octet()
	m.SourceAddrNPI = c.octet()
	m.SourceAddr = c.cstring(&fieldSourceAddr)
	c.tlvs()
	return c.err
}

// A QuerySMResp answers a QuerySM (SMPP 3.4, 4.8.2).
type QuerySMResp struct {
	MessageID string
	// FinalDate is an absolute time (see FormatTime). It is empty until the message has a final
	// state.
	FinalDate    string
	MessageState MessageState
	ErrorCode    byte
	TLVs         TLVs
}

// CommandID returns the command_id of query_sm_resp.
func (*QuerySMResp) CommandID() CommandID { return QuerySMRespID }

// AppendBody appends the encoded body to b.
func (m *QuerySMResp) AppendBody(b []byte) []byte {
	b = appendCString(b, m.MessageID)
	b = appendCString(b, m.FinalDate)
	b = append(b, byte(m.MessageState), m.ErrorCode)
	return append(b, m.TLVs...)
}

// decode also accepts an empty body, because an error response has no body.
func (m *QuerySMResp) decode(body string) error {
	if body == "" {
		return nil
	}
	c := cursor{rest: body}
	m.MessageID = c.cstring(&fieldMessageID)
	m.FinalDate = c.timeString(&fieldFinalDate)
	m.MessageState = MessageState(c.octet())
	m.ErrorCode = c.octet()
	m.TLVs = c.tlvs()
	return c.err
}
