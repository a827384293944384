package store

import (
	"errors"
	"reflect"
	"testing"
)

func TestFourthByteOfFlagsKeepsTheCountry(t *testing.T) {
	for _, country := range [][2]bool{{}, {true, false}, {false, true}} {
		m := message("shop")
		m.KeepFailed, m.Mainland, m.NorthAmerica = true, country[0], country[1]
		raw := appendMessage(nil, &m)
		v, err := viewMessage(raw)
		if err != nil {
			t.Fatal(err)
		}
		for _, fourth := range []byte{raw[3] &^ 1, raw[3] | 2, raw[3] | 0xC0} {
			bad := append([]byte{raw[0], raw[1], raw[2], fourth}, raw[4:]...)
			if _, err := viewMessage(bad); !errors.Is(err, errCodec) {
				t.Errorf("fourth byte %#x: error = %v, want errCodec", fourth, err)
			}
		}
		if raw, err = finished(nil, raw, &v, true, "DELIVERED"); err != nil {
			t.Fatal(err)
		}
		m.Text, m.Params, m.Code = "", "", "DELIVERED"
		if got, err := decodeMessage(raw); err != nil || !reflect.DeepEqual(got, m) {
			t.Errorf("final message = %+v, %v; want %+v", got, err, m)
		}
	}
}

func TestPrintsKeepTheSizeOfAStatus(t *testing.T) {
	for _, s := range []Status{
		{State: StateFinal, Ending: EndDelivered, Prints: Prints{Text: 1}},
		{State: StateAccepted, Action: ActionCopy, Prints: Prints{1<<32 - 1, 7}},
	} {
		raw := appendStatus(nil, &s)
		if got, err := decodeStatus(raw); err != nil || got != s || len(raw) != statusSize {
			t.Errorf("decoded %d bytes as %+v, %v; want %d bytes and %+v", len(raw), got, err, statusSize, s)
		}
	}
}

// Prints are stored, and compared with those that later releases compute.
func TestPrintsAreCRC32C(t *testing.T) {
	if got, want := PrintsOf(&Message{Text: "123456789"}), (Prints{Text: 0xE3069283}); got != want {
		t.Errorf("prints = %x, want %x", got, want)
	}
}
