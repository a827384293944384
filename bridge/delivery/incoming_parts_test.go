package delivery

import (
	"strings"
	"testing"

	"smppbridge/bridge/policy"
	"smppbridge/smpp"
	"smppbridge/store"
)

// A long message from a phone is delivered to the ESME in parts. Each part must fit into one
// SMS and contain only whole characters. All UDHs must have the same reference number. The
// joined parts must equal the original text.
func TestIncomingParts(t *testing.T) {
	euro, emoji := strings.Repeat("€", 100), strings.Repeat("好😀", 60)
	for _, tt := range []struct {
		name     string
		text     string
		alphabet smpp.Alphabet
		parts    int
		coding   byte
	}{
		{"one", strings.Repeat("a", 160), smpp.AlphabetGSM7, 1, 0},
		{"two", strings.Repeat("a", 161), smpp.AlphabetGSM7, 2, 0},
		{"two parts of 153 septets", strings.Repeat("a", 306), smpp.AlphabetGSM7, 2, 0},
		{"three", strings.Repeat("a", 307), smpp.AlphabetGSM7, 3, 0},
		{"two septets per character", euro, smpp.AlphabetGSM7, 2, 0},
		{"one part in UCS-2", strings.Repeat("好", 70), smpp.AlphabetGSM7, 1, 8},
		{"two parts in UCS-2", strings.Repeat("好", 71), smpp.AlphabetGSM7, 2, 8},
		{"surrogates", emoji, smpp.AlphabetGSM7, 3, 8},
		{"Latin-1", strings.Repeat("é", 141), smpp.AlphabetLatin1, 2, 0},
		{"UTF-8", strings.Repeat("好", 47), smpp.AlphabetUTF8, 2, 0},
		{"GBK", strings.Repeat("好", 71), smpp.AlphabetGBK, 2, 0},
		{"maximum length", "好" + strings.Repeat("a", 16<<10-3), smpp.AlphabetGSM7, 245, 8},
	} {
		t.Run(tt.name, func(t *testing.T) {
			f := incomingForm{alphabet: tt.alphabet, escape: true}
			r := &store.Receipt{Incoming: true, Seq: 0x1234, Text: tt.text}
			var joined strings.Builder
			for i := range tt.parts {
				m, of := f.deliverSM(r, i)
				if err := m.Check(); err != nil || of != tt.parts || m.DataCoding != tt.coding {
					t.Fatalf("part %d: err = %v, total parts = %d, data_coding = %d; want nil, %d, %d", i, err, of, m.DataCoding, tt.parts, tt.coding)
				}
				if m.ESMClass&smpp.ESMClassUDHI == 0 != (tt.parts == 1) || len(m.ShortMessage) > 160 || tt.coding == 8 && len(m.ShortMessage) > 140 {
					t.Errorf("part %d has esm_class %#x and %d octets; it must fit into one SMS, and UDHI must be set exactly for multipart messages", i, m.ESMClass, len(m.ShortMessage))
				}
				place, octets, _, err := (*smpp.SubmitSM)(m).SegmentIn(smpp.AlphabetGSM7)
				if want := (smpp.Concat{Ref: 0x34, Total: uint8(tt.parts), Seq: uint8(i + 1)}); err != nil || tt.parts > 1 && place != want {
					t.Errorf("part %d: header = %+v, err = %v; want %+v", i, place, err, want)
				}
				text, err := smpp.DecodeText(m.DataCoding, tt.alphabet, octets) // Each part must be valid without the other parts.
				if err != nil {
					t.Fatalf("part %d: %v", i, err)
				}
				joined.WriteString(text)
			}
			if joined.String() != tt.text {
				t.Error("the joined parts differ from the original text")
			}
		})
	}
}

// By default, a text is delivered as UCS-2 if its GSM encoding would need the escape character
// (0x1B).
func TestIncomingAvoidsEscape(t *testing.T) {
	for _, tt := range []struct {
		text     string
		alphabet smpp.Alphabet
		coding   byte
	}{
		{"50€", smpp.AlphabetGSM7, 8}, {"[ok] ~", smpp.AlphabetGSM7, 8}, {"(ok)", smpp.AlphabetGSM7, 0},
		{"[ok]\x1b", smpp.AlphabetLatin1, 0}, {"50€", smpp.AlphabetUTF8, 0},
	} {
		m, _ := incomingForm{alphabet: tt.alphabet}.deliverSM(&store.Receipt{Text: tt.text}, 0)
		if got, _ := smpp.DecodeText(m.DataCoding, tt.alphabet, m.ShortMessage); got != tt.text || m.DataCoding != tt.coding {
			t.Errorf("text = %q, data_coding = %d; want %q and %d", got, m.DataCoding, tt.text, tt.coding)
		}
	}
}

func TestCMPPGetsEveryTextInUCS2(t *testing.T) {
	m, _ := cmppForms(&policy.Account{}).incoming.deliverSM(&store.Receipt{Text: "ok"}, 0)
	if m.DataCoding != smpp.DataCodingUCS2 {
		t.Errorf("data_coding = %d, want UCS-2", m.DataCoding)
	}
}

func TestRemainingPartsGoToTheSameBind(t *testing.T) {
	working, silent, closed := &receiver{}, &receiver{silent: maxTimeouts}, &receiver{}
	for _, tt := range []struct {
		name     string
		first    *receiver // has accepted the first part
		want     bool
		wantPart int
	}{
		{"the bind works", working, true, 1},
		{"the bind does not answer", silent, false, 0},
		{"the bind has closed", closed, false, 0},
	} {
		p := pending{receiver: tt.first, part: 1}
		if got := p.pinned([]*receiver{working, silent}); got != tt.want || p.part != tt.wantPart {
			t.Errorf("%s: pinned = %t at part %d, want %t at part %d", tt.name, got, p.part, tt.want, tt.wantPart)
		}
	}
}

func TestMainlandReplyMeansTheSameInASCII(t *testing.T) {
	for _, tt := range []struct {
		text, phone string
		escape      bool
		coding      byte
	}{
		{"li@lab", "13800138000", false, 8}, {"a_b", "8613800138000", false, 8}, {"ok", "13800138000", false, 0},
		{"li@lab", "13800138000", true, 0}, {"ana@lab", "34612345678", false, 0},
	} {
		form := incomingForm{alphabet: smpp.AlphabetGSM7, escape: tt.escape}
		m, _ := form.deliverSM(&store.Receipt{Text: tt.text, Source: store.Address{Addr: tt.phone}}, 0)
		if m.DataCoding != tt.coding {
			t.Errorf("%+v: data_coding = %d", tt, m.DataCoding)
		}
	}
}
