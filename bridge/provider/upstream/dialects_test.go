package upstream

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// Matches reports whether receipt r belongs to a sent message. The sink knows only one message:
// ID 0A1b, sent to testPhone.
func (s *sink) Matches(_ context.Context, r provider.IncomingReport) bool {
	return r.BizID == "acct/0A1b" && r.Phone == testPhone
}

// These receipts deviate from the standard, but each must be understood as a failed delivery.
func TestReceiptDialects(t *testing.T) {
	text := func(s string, tlvs smpp.TLVs) smpp.PDU {
		return &smpp.DeliverSM{ESMClass: 4, ShortMessage: s, TLVs: tlvs}
	}
	plain, none := receiptOf("UNDELIV", "001"), smpp.TLVs("")
	for name, p := range map[string]smpp.PDU{
		"GBK":                         text(plain+"\xc4\xfa\xb5", ""),
		"FAILED":                      text(receiptOf("failed", "001"), ""),
		"carrier's code":              text(receiptOf("MK:0001", "001"), ""),
		"NUL at the end":              text("id:0A1b stat:UNDELIVERABLE\x00", ""),
		"truncated TLV value":         text(plain, "\x00\x1e\x00\x050A"),
		"spaces":                      text("id: 0A1b stat: UNDELIV err: text:x", ""),
		"esm_class 8":                 &smpp.DeliverSM{ESMClass: 8, TLVs: none.With(smpp.TagReceiptedMessageID, "0A1b\x00").WithByte(smpp.TagMessageState, 5)},
		"esm_class 0, without a date": &smpp.DeliverSM{SourceAddr: testPhone, ShortMessage: "id:0A1b stat:UNDELIV"},
		"long service_type":           &smpp.DeliverSM{ESMClass: 4, ServiceType: "smscsim", ShortMessage: plain},
		"no sender":                   &smpp.DeliverSM{ShortMessage: plain},
		"truncated TLV tag":           text("id:0A1b", none.WithByte(smpp.TagMessageState, 5)+"\x04"),
		"data_sm":                     &smpp.DataSM{ESMClass: 4, TLVs: none.With(smpp.TagMessagePayload, plain)},
		"esm_class 0":                 &smpp.DeliverSM{SourceAddr: testPhone, ShortMessage: plain + "\xc4\xfa"},
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				pass(time.Second)
				r.centre.last().send(smpp.StatusOK, 1, p)
				pass(time.Second)
				if got := r.sink.reports; len(got) != 1 || got[0].BizID != "acct/0A1b" || got[0].Ending != store.EndUndeliverable {
					t.Errorf("reports = %+v, want one report that message 0A1b is undeliverable", got)
				}
			})
		})
	}
}

// A mobile-originated message must be decoded correctly and must not be mistaken for a receipt.
// Each part of a long message is stored as soon as it arrives.
func TestIncomingDialects(t *testing.T) {
	part := func(seq, coding byte, s string) smpp.DeliverSM {
		return smpp.DeliverSM{ESMClass: smpp.ESMClassUDHI, DataCoding: coding,
			ShortMessage: string(smpp.Concat{Ref: 7, Total: 2, Seq: seq}.AppendUDH(nil)) + s}
	}
	const otherID, short = "id:9 done date:2601021505 stat:DELIVRD", "id:0A1b stat:unclear"
	for name, tt := range map[string]struct {
		in   []smpp.DeliverSM
		want []string
	}{
		"UTF-8":                               {[]smpp.DeliverSM{{ShortMessage: "退订"}}, []string{"退订"}},
		"UTF-8 with a NUL":                    {[]smpp.DeliverSM{{ShortMessage: "退订\x00"}}, []string{"退订"}},
		"emoji split between parts":           {[]smpp.DeliverSM{part(1, 8, "\x00a\xd8\x3d"), part(2, 8, "\xde\x00\x00b")}, []string{"(1/2) a", "(2/2) 😀b"}},
		"UTF-8 character split between parts": {[]smpp.DeliverSM{part(1, 0, "退订"[:4]), part(2, 0, "退订"[4:])}, []string{"(1/2) 退", "(2/2) 订"}},
		"only the second half of an emoji":    {[]smpp.DeliverSM{part(2, 8, "\xde\x00\x00b")}, []string{"(2/2) \uFFFDb"}},
		"text that looks like a receipt":      {[]smpp.DeliverSM{{ShortMessage: otherID}, {ShortMessage: short}}, []string{otherID, short}},
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				pass(time.Second)
				for _, m := range tt.in {
					m.SourceAddr = testPhone
					r.centre.last().send(smpp.StatusOK, 1, &m)
					pass(time.Second)
				}
				var got []string
				for _, m := range r.sink.incoming {
					got = append(got, m.Text)
				}
				if !slices.Equal(got, tt.want) {
					t.Errorf("got %q, want %q", got, tt.want)
				}
			})
		})
	}
}

// Each part of a long incoming message normally gets a prefix such as "(1/2)". The setting
// UnmarkedParts turns off the prefix, but not the Part flag. Two parts with the same text must
// still get different IDs.
func TestUnmarkedParts(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		pass(time.Second)
		for seq := range byte(2) {
			r.centre.last().send(smpp.StatusOK, 1, &smpp.DeliverSM{SourceAddr: testPhone, ESMClass: smpp.ESMClassUDHI,
				ShortMessage: string(smpp.Concat{Ref: 7, Total: 2, Seq: seq + 1}.AppendUDH(nil)) + "stop"})
		}
		pass(time.Second)
		if got := r.sink.incoming; len(got) != 2 || got[1].Text != "stop" || !got[1].Part || got[0].ID == got[1].ID {
			t.Errorf("messages = %+v, want two parts with different IDs and no prefix", got)
		}
	}, func(r *Route) { r.SMPP.UnmarkedParts = true })
}

// A receipt may have the phone number in either source_addr or destination_addr.
func TestReceiptAddresses(t *testing.T) {
	for _, pair := range [][2]string{{testPhone, "10690000"}, {"10690000", testPhone}, {"+8610690000123", testPhone}, {"4930123456", testPhone}} {
		inRig(t, func(t *testing.T, r *rig) {
			pass(time.Second)
			r.centre.last().send(smpp.StatusOK, 1,
				&smpp.DeliverSM{ESMClass: 4, SourceAddr: pair[0], DestinationAddr: pair[1], ShortMessage: receiptOf("DELIVRD", "000")})
			pass(time.Second)
			if got := r.sink.reports; len(got) != 1 || got[0].Phone != testPhone {
				t.Errorf("%v: got %+v, want a report about %s", pair, got, testPhone)
			}
		}, func(r *Route) { r.SMPP.SourceAddr = "+4930123456" })
	}
}

// Every unreadable deliver_sm is logged and counted. The last PDU only looks like a receipt: it
// has esm_class 0 and an unknown message ID.
func TestUnreadableIsLoggedAndCounted(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		pass(time.Second)
		for _, m := range []*smpp.DeliverSM{
			{ESMClass: 4, ShortMessage: receiptOf("PERHAPS", "000") + testText},
			{ESMClass: 4, ShortMessage: "stat:DELIVRD"},
			{ShortMessage: "id:9 done date:2601021505 stat:DELIVRD text:\xc4\xfa"},
		} {
			m.SourceAddr = testPhone
			r.centre.last().send(smpp.StatusOK, 1, m)
			pass(time.Second)
		}
		counted := testutil.ToFloat64(r.metrics.deliveries.WithLabelValues("up", kindUnreadable, "false"))
		r.stop()
		if logged := strings.Count(r.logs.String(), `"deliver_sm not understood" route=up`); logged != 3 || counted != 3 {
			t.Errorf("log lines = %d, unreadable counter = %v; want 3 and 3", logged, counted)
		}
	})
}
