package smpp

// DecodeDelivery decodes a deliver_sm or data_sm from a message centre. On an error, the
// message is normally nil. The exception is a PDU whose last TLV is truncated. DecodeDelivery
// then returns both the error and the message without that TLV.
func DecodeDelivery(h Header, body []byte) (*DeliverSM, error) {
	p, err := Decode(h, body)
	if err != nil && StatusOf(err, StatusSysErr) == StatusInvOptParStream {
		p = NewPDU(h.ID)
		// Decode again to get the mandatory fields. They are set before decode fails on the
		// TLVs, so the error is ignored.
		_ = p.decode(string(body))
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
