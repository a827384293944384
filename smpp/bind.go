package smpp

// A BindType says in which directions a session carries messages.
type BindType uint8

// The three kinds of bind (SMPP 3.4, 2.2).
const (
	Transmitter BindType = iota + 1 // The ESME only submits messages.
	Receiver                        // The ESME only receives messages.
	Transceiver                     // The ESME submits and receives messages.
)

// String returns transmitter, receiver or transceiver.
func (t BindType) String() string {
	switch t {
	case Transmitter:
		return "transmitter"
	case Receiver:
		return "receiver"
	case Transceiver:
		return "transceiver"
	}
	return "none"
}

// CommandID returns the command_id of the bind request for type t.
func (t BindType) CommandID() CommandID {
	switch t {
	case Transmitter:
		return BindTransmitterID
	case Receiver:
		return BindReceiverID
	}
	return BindTransceiverID
}

// bindTypeOf is the inverse of BindType.CommandID. It also accepts the command_id of a bind
// response.
func bindTypeOf(id CommandID) BindType {
	switch id &^ respBit {
	case BindTransmitterID:
		return Transmitter
	case BindReceiverID:
		return Receiver
	}
	return Transceiver
}

// A Bind is bind_transmitter, bind_receiver or bind_transceiver (SMPP 3.4, 4.1).
type Bind struct {
	Type             BindType
	SystemID         string
	Password         string
	SystemType       string
	InterfaceVersion byte
	AddrTON          byte
	AddrNPI          byte
	AddressRange     string
}

// CommandID returns the command_id that corresponds to m.Type.
func (m *Bind) CommandID() CommandID { return m.Type.CommandID() }

// AppendBody appends the encoded body to b.
func (m *Bind) AppendBody(b []byte) []byte {
	b = appendCString(b, m.SystemID)
	b = appendCString(b, m.Password)
	b = appendCString(b, m.SystemType)
	b = append(b, m.InterfaceVersion, m.AddrTON, m.AddrNPI)
	return appendCString(b, m.AddressRange)
}

// Check returns a *StatusError if a field is too long or malformed.
func (m *Bind) Check() error {
	return firstError(
		fieldSystemID.check(m.SystemID), fieldPassword.check(m.Password),
		fieldSystemType.check(m.SystemType), fieldAddressRange.check(m.AddressRange))
}

// decode reads all fields except m.Type. It tolerates clients that omit system_type or end the
// PDU after the password. It ignores bytes after address_range, because a bind has no optional
// parameters.
func (m *Bind) decode(body string) error {
	c := cursor{rest: body}
	m.SystemID = c.cstring(&fieldSystemID)
	m.Password = c.cstring(&fieldPassword)
	if c.err != nil || c.rest == "" {
		return c.err
	}
	whole := c
	if m.SystemType = c.cstring(&fieldSystemType); m.decodeEnd(&c) == nil {
		return nil
	}
	short := whole
	if m.decodeEnd(&short) == nil && short.rest == "" {
		m.SystemType = ""
		return nil
	}
	m.SystemType, m.InterfaceVersion, m.AddrTON, m.AddrNPI, m.AddressRange = "", 0, 0, 0, ""
	return c.err
}

// decodeEnd decodes the fields after system_type.
func (m *Bind) decodeEnd(c *cursor) error {
	m.InterfaceVersion = c.octet()
	m.AddrTON = c.octet()
	m.AddrNPI = c.octet()
	m.AddressRange = c.cstring(&fieldAddressRange)
	return c.err
}

// A BindResp answers a Bind. SystemID identifies the message centre.
type BindResp struct {
	Type     BindType
	SystemID string
	TLVs     TLVs
}

// CommandID returns the command_id that corresponds to m.Type.
func (m *BindResp) CommandID() CommandID { return m.Type.CommandID() | respBit }

// AppendBody appends the encoded body to b.
func (m *BindResp) AppendBody(b []byte) []byte {
	b = appendCString(b, m.SystemID)
	return append(b, m.TLVs...)
}

// decode reads the body of a bind response. It accepts an empty body, because an error response
// has none (SMPP 3.4, 4.1.2).
func (m *BindResp) decode(body string) error {
	if body == "" {
		return nil
	}
	c := cursor{rest: body}
	m.SystemID = c.cstring(&fieldSystemID)
	m.TLVs = c.tlvs()
	return c.err
}

func firstError(errs ...error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}
