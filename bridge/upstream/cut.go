package upstream

import (
	"smppbridge/configs"
	"smppbridge/smpp"
)

// encode encodes text for the upstream SMSC. It prefers the ESME's data_coding, so that a flash
// SMS stays a flash SMS. The fallback is the route's default alphabet or UCS-2.
// smpp.DataCodingGBK is never used, because it is not standard SMPP.
func encode(wanted byte, zero smpp.Alphabet, text string) (coding byte, octets string, err error) {
	if wanted != smpp.DataCodingGBK {
		if octets, err = smpp.EncodeText(wanted, zero, text); err == nil {
			return wanted, octets, nil
		}
	}
	coding = smpp.ChooseDataCoding(zero, text)
	octets, err = smpp.EncodeText(coding, zero, text)
	return coding, octets, err
}

// cut builds one or more submit_sm PDUs for the encoded text. The other fields of each PDU are
// copied from head. Only the last PDU can request a receipt.
func (r *route) cut(head *smpp.SubmitSM, octets string) ([]*smpp.SubmitSM, error) {
	alone, size := smpp.SMSSize(head.DataCoding, r.alphabet, false)
	one := *head
	switch {
	case len(octets) <= alone:
		one.ShortMessage = octets
		return []*smpp.SubmitSM{&one}, one.Check()
	case r.SMPP.Long == configs.LongPayload:
		one.TLVs = one.TLVs.With(smpp.TagMessagePayload, octets)
		return []*smpp.SubmitSM{&one}, one.Check()
	}
	pieces, err := r.pieces(head.DataCoding, octets, size)
	if err != nil {
		return nil, err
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

// pieces splits an encoded text into parts. It re-encodes the text first, which removes UCS-2
// byte order marks.
func (r *route) pieces(coding byte, octets string, size int) ([]string, error) {
	text, err := smpp.DecodeText(coding, r.alphabet, octets)
	if err != nil {
		return nil, err
	}
	if octets, err = smpp.EncodeText(coding, r.alphabet, text); err != nil {
		return nil, err
	}
	return smpp.Split(coding, r.alphabet, octets, size)
}

// reference returns the next concatenation reference. Phones use it to tell which parts belong
// to the same long message.
func (r *route) reference() uint8 {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lastID++
	return r.lastID
}
