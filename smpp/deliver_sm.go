package smpp

// A DeliverSM is a deliver_sm (SMPP 3.4, 4.6.1): a receipt or an incoming message. It has the
// fields of submit_sm, but leaves schedule_delivery_time, validity_period,
// replace_if_present_flag and sm_default_msg_id empty.
type DeliverSM SubmitSM

// CommandID returns the command_id of deliver_sm.
func (*DeliverSM) CommandID() CommandID { return DeliverSMID }

// AppendBody appends the encoded body to b.
func (m *DeliverSM) AppendBody(b []byte) []byte { return (*SubmitSM)(m).AppendBody(b) }

// Check returns a *StatusError if a field is too long or malformed.
func (m *DeliverSM) Check() error { return (*SubmitSM)(m).Check() }

// Decode sets every field of m from a deliver_sm's body, like SubmitSM.Decode.
func (m *DeliverSM) Decode(body []byte) error { return m.decode(string(body)) }

func (m *DeliverSM) decode(body string) error { return (*SubmitSM)(m).decode(body) }

// A DeliverSMResp answers a DeliverSM (SMPP 3.4, 4.6.2). The standard requires an empty
// message_id, but a non-empty one is accepted.
type DeliverSMResp struct {
	MessageID string
	TLVs      TLVs
}

// CommandID returns the command_id of deliver_sm_resp.
func (*DeliverSMResp) CommandID() CommandID { return DeliverSMRespID }

// AppendBody appends the encoded body to b.
func (m *DeliverSMResp) AppendBody(b []byte) []byte {
	return (*SubmitSMResp)(m).AppendBody(b)
}

func (m *DeliverSMResp) decode(body string) error {
	return (*SubmitSMResp)(m).decode(body)
}
