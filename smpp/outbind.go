package smpp

// An Outbind asks an ESME to bind to the message centre (SMPP 3.4, 4.1.7). It has no response.
// Only a message centre may send an outbind. If an ESME sends one, the server answers with
// generic_nack (SMPP 3.4, 2.3 and 4.3).
type Outbind struct {
	SystemID string
	Password string
}

// CommandID returns the command_id of outbind.
func (*Outbind) CommandID() CommandID { return OutbindID }

// AppendBody appends the encoded body to b.
func (m *Outbind) AppendBody(b []byte) []byte {
	return appendCString(appendCString(b, m.SystemID), m.Password)
}

// Check returns a *StatusError if a field is too long or malformed.
func (m *Outbind) Check() error {
	return firstError(fieldSystemID.check(m.SystemID), fieldPassword.check(m.Password))
}

func (m *Outbind) decode(body string) error {
	c := cursor{rest: body}
	m.SystemID = c.cstring(&fieldSystemID)
	m.Password = c.cstring(&fieldPassword)
	return c.err
}

// An AlertNotification reports that a phone is reachable again (SMPP 3.4, 4.12.1).
type AlertNotification struct {
	SourceAddrTON byte
	SourceAddrNPI byte
	SourceAddr    string
	ESMEAddrTON   byte
	ESMEAddrNPI   byte
	ESMEAddr      string
	TLVs          TLVs // can contain ms_availability_status
}

// CommandID returns the command_id of alert_notification.
func (*AlertNotification) CommandID() CommandID { return AlertNotificationID }

// AppendBody appends the encoded body to b.
func (m *AlertNotification) AppendBody(b []byte) []byte {
	b = appendCString(append(b, m.SourceAddrTON, m.SourceAddrNPI), m.SourceAddr)
	b = appendCString(append(b, m.ESMEAddrTON, m.ESMEAddrNPI), m.ESMEAddr)
	return append(b, m.TLVs...)
}

// Check returns a *StatusError if a field is too long or malformed.
func (m *AlertNotification) Check() error {
	return firstError(fieldDataSource.check(m.SourceAddr), fieldESMEAddr.check(m.ESMEAddr), m.TLVs.check())
}

func (m *AlertNotification) decode(body string) error {
	c := cursor{rest: body}
	m.SourceAddrTON = c.octet()
	m.SourceAddrNPI = c.octet()
	m.SourceAddr = c.cstring(&fieldDataSource)
	m.ESMEAddrTON = c.octet()
	m.ESMEAddrNPI = c.octet()
	m.ESMEAddr = c.cstring(&fieldESMEAddr)
	m.TLVs = c.tlvs()
	return c.err
}
