package upstream

import (
	"smppbridge/bridge/provider/smpptext"
	"smppbridge/smpp"
)

// cut builds one or more submit_sm PDUs for the encoded text. The other fields of each PDU are
// copied from head. Only the last PDU can request a receipt.
func (r *route) cut(head *smpp.SubmitSM, text smpptext.Text) ([]*smpp.SubmitSM, error) {
	pieces := text.Parts
	one := *head
	switch {
	case text.InPayload:
		one.TLVs = one.TLVs.With(smpp.TagMessagePayload, pieces[0])
		return []*smpp.SubmitSM{&one}, one.Check()
	case len(pieces) == 1:
		one.ShortMessage = pieces[0]
		return []*smpp.SubmitSM{&one}, one.Check()
	}
	place := smpp.Concat{Ref: uint16(r.reference()), Total: uint8(len(pieces))}
	list := make([]*smpp.SubmitSM, len(pieces))
	for i, piece := range pieces {
		m := *head
		place.Seq = uint8(i + 1)
		m.ESMClass |= smpp.ESMClassUDHI
		m.ShortMessage = string(place.AppendUDH(nil)) + piece
		if i < len(pieces)-1 {
			m.RegisteredDelivery = smpp.RegisteredDeliveryNone
		}
		list[i] = &m
	}
	return list, list[0].Check()
}

// reference returns the next concatenation reference. Phones use it to tell which parts belong
// to the same long message.
func (r *route) reference() uint8 {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lastID++
	return r.lastID
}
