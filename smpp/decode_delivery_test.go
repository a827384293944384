package smpp

import "testing"

func TestDecodeDeliveryClearsInvalidFields(t *testing.T) {
	const validTime = "000001000000000R"
	type fields struct{ serviceType, schedule, validity string }
	for name, tt := range map[string]struct{ sent, want fields }{
		"valid":             {fields{"12345", validTime, validTime}, fields{"12345", validTime, validTime}},
		"long service_type": {fields{"123456", "", validTime}, fields{"", "", validTime}},
		"short schedule":    {fields{"CMT", "270104120000", validTime}, fields{"CMT", "", validTime}},
		"long validity":     {fields{"CMT", validTime, validTime + "R"}, fields{"CMT", validTime, ""}},
		"all three":         {fields{"smscsim", "0", "1"}, fields{}},
	} {
		with := func(f fields) DeliverSM {
			return DeliverSM{
				ServiceType: f.serviceType, ScheduleDeliveryTime: f.schedule, ValidityPeriod: f.validity,
				SourceAddr: "13912345678", DestinationAddr: "10690000", DataCoding: 8, ShortMessage: "\x00T\x00D",
				TLVs: TLVs("").WithByte(TagMessageState, 2),
			}
		}
		t.Run(name, func(t *testing.T) {
			sent, want := with(tt.sent), with(tt.want)
			h, body := Header{ID: DeliverSMID}, sent.AppendBody(nil)
			if got, err := DecodeDelivery(h, body); err != nil || *got != want {
				t.Errorf("got %+v, %v; want %+v", got, err, want)
			}
			if got, err := DecodeDelivery(h, append(body, 4)); err == nil || got == nil || *got != want {
				t.Errorf("with a truncated TLV: got %+v, %v; want %+v and an error", got, err, want)
			}
			for n := range len(body) - len(sent.TLVs) {
				if got, _ := DecodeDelivery(h, body[:n]); got != nil {
					t.Errorf("the first %d octets were read as %+v", n, got)
				}
			}
			if _, err := Decode(Header{ID: SubmitSMID}, body); (err == nil) != (sent == want) {
				t.Errorf("as a submit_sm: error = %v, want one for any invalid field", err)
			}
		})
	}
}

func TestDecodeDeliveryClearsServiceTypeOfDataSM(t *testing.T) {
	sent := DataSM{ServiceType: "smscsim", SourceAddr: "13912345678", DataCoding: 8, TLVs: TLVs("").With(TagMessagePayload, "\x00T\x00D")}
	want := DeliverSM{SourceAddr: sent.SourceAddr, DataCoding: 8, TLVs: sent.TLVs}
	if got, err := DecodeDelivery(Header{ID: DataSMID}, sent.AppendBody(nil)); err != nil || *got != want {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
}
