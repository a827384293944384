package journal

import (
	"testing"

	"smppbridge/store"
)

func TestCountByCarrier(t *testing.T) {
	carriers := map[string]string{
		"13800138000": "mobile", "13480000000": "mobile", "17050000000": "mobile",
		"18600000000": "unicom", "17090000000": "unicom",
		"18900000000": "telecom", "13490000000": "telecom", "17000000000": "telecom",
		"19200000000": "broadnet", "85291234567": "other", "4915112345678": "other", ErasedPhone: "other",
		"13105550100": "other", // Los Angeles
	}
	r := newSearchRig(t, t.TempDir())
	var n store.Number
	for phone, want := range carriers {
		class := map[string]string{"13105550100": "international"}[phone]
		if got := Carrier(phone, class); got != want {
			t.Errorf("Carrier(%q) = %s, want %s", phone, got, want)
		}
		n++
		// The query below groups messages by template. To give each phone number its own group,
		// use the number as the template code.
		r.add(store.Step{Number: n, Class: class, Phone: phone, TemplateCode: phone, Route: "main", Ending: store.EndDelivered, Err: "000"})
	}
	r.commitAndImport()
	counts := r.count(Filter{}, "carrier", "template", "route", "within")
	if len(counts.Groups) != len(carriers) {
		t.Fatalf("groups = %d, want %d", len(counts.Groups), len(carriers))
	}
	for _, g := range counts.Groups {
		if want := carriers[g.Key["template"]]; g.Key["carrier"] != want || g.Key["within"] != "5" || g.Delivered != 1 || g.Seconds != 4.5 {
			t.Errorf("group = %+v, want the carrier %s and one delivery after 4.5 s", g, want)
		}
	}
}
