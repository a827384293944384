package smpp

// DecodeDelivery decodes a deliver_sm or data_sm from a message centre. If the only problem is
// a truncated last optional parameter, it returns both a message and an error. That message
// lacks the truncated parameter. For all other errors, the message is nil.
func DecodeDelivery(h Header, body []byte) (*DeliverSM, error) {
	p, err := Decode(h, body)
	if err != nil && StatusOf(err, StatusSysErr) == StatusInvOptParStream {
		p = NewPDU(h.ID)
		_ = p.decode(string(body)) // The error is the same as above. Only the mandatory fields are needed, and decode sets them first.
		end := min(len(p.AppendBody(nil)), len(body))
		for tag, value := range TLVs(body[end:]).All() {
			whole := string(TLVs("").With(tag, value))
			if string(body[end:end+len(whole)]) != whole {
				break
			}
			end += len(whole)
		}
		p, _ = Decode(h, body[:end])
	}
	switch p := p.(type) {
	case *DeliverSM:
		return p, err
	case *DataSM:
		m, bad := p.Submit()
		if bad != nil {
			return nil, bad
		}
		return (*DeliverSM)(&m), err
	}
	return nil, firstError(err, statusErrorf(StatusInvCmdID, "%s is neither deliver_sm nor data_sm", h.ID))
}
