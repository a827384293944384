package policy

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"unicode"

	"smppbridge/smpp"
	"smppbridge/store"
)

func TestNormalizePhone(t *testing.T) {
	tests := []struct {
		name, addr string
		ton        uint8
		cc         string
		want       string // "" for an invalid number
	}{
		{"mainland number without country code", "13800138000", 0, "86", "13800138000"},
		{"plus 86", "+8613800138000", 0, "86", "13800138000"},
		{"0086", "008613800138000", 0, "86", "13800138000"},
		{"86 without plus", "8613800138000", 0, "86", "13800138000"},
		{"86, TON international", "8613800138000", 1, "86", "13800138000"},
		{"mainland number without country code, TON international", "13800138000", 1, "86", "13800138000"},
		{"spaces and dashes", "+86 138-0013-8000", 0, "86", "13800138000"},
		{"Hong Kong with plus", "+85291234567", 0, "86", "85291234567"},
		{"Hong Kong with 00", "0085291234567", 0, "86", "85291234567"},
		{"Hong Kong, TON international", "85291234567", 1, "86", "85291234567"},
		{"mainland for an account abroad", "+8613800138000", 0, "852", "13800138000"},
		{"national number of an account abroad", "091234567", 2, "852", "85291234567"},
		{"float", "13900130005.0", 0, "86", "13900130005"},
		{"float with plus", "+13105550100.0", 1, "86", "13105550100"},
		{"float of an account abroad", "91234569.0", 0, "852", "85291234569"},
		{"float with two places", "91234569.00", 0, "852", "85291234569"},
		{"float with three places", "8613900130005.000", 0, "86", "13900130005"},
		{"fraction", "13900130005.5", 0, "86", ""},
		{"dots between groups", "139.0013.000.0", 0, "86", "13900130000"},
		{"dot before a group of zeros", "9123.0000", 0, "852", "85291230000"},
		{"dot before the last two digits", "139001300.00", 0, "86", "13900130000"},
		{"direction marks", "\u202d139 0013 9000\u202c", 0, "86", "13900139000"},
		{"no-break spaces", "139\u00a00013\u00a09000", 0, "86", "13900139000"},
		{"full-width characters", "（＋８６）１３９－００１３－９０００", 0, "86", "13900139000"},
		{"country code in brackets", "(+852) 9123 4567", 0, "86", "85291234567"},
		{"plus in later brackets", "139(+86)00139000", 0, "86", ""},
		{"two numbers", "13900139000、13900139001", 0, "86", ""},
		{"German national form", "0176 12345678", 0, "86", ""},
		{"0 after a country code", "(+44) (0)7700 900123", 0, "86", "4407700900123"},
		{"empty", "", 0, "86", ""},
		{"letters", "1380013800A", 0, "86", ""},
		{"mainland too short", "+861380013800", 0, "86", ""},
		{"landline with 86", "+861012345678", 0, "86", ""},
		{"too long", "+1234567890123456", 0, "86", ""},
		{"too short", "12345", 0, "86", ""},
		{"plus inside", "138+00138000", 0, "86", ""},
		{"only plus", "+", 0, "86", ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got, err := NormalizePhone(tt.addr, tt.ton, tt.cc)
			if got != tt.want {
				t.Errorf("normalizePhone(%q, %d, %s) = %q, %v; want %q", tt.addr, tt.ton, tt.cc, got, err, tt.want)
			}
			var se *smpp.StatusError
			if tt.want == "" && (!errors.As(err, &se) || se.Status != smpp.StatusInvDstAdr) {
				t.Errorf("error %v, want ESME_RINVDSTADR", err)
			}
		})
	}
}

// NormalizePhone accepts common notations for numbers outside mainland China. It converts the
// numbers to the format of the provider's API.
func TestNumbersAbroad(t *testing.T) {
	for _, tt := range []struct{ addr, code, want string }{
		{"+852 9123 4567", "86", "85291234567"}, {"+8529123456", "86", ""}, {"+852912345678", "86", ""},
		{"+85366123456", "86", "85366123456"}, {"+886912345678", "86", "886912345678"}, {"+886 0912 345 678", "86", "886912345678"},
		{"+8869123456789", "86", ""}, {"0013105551234", "86", "13105551234"}, {"13105551234", "86", "13105551234"},
		{"91234567", "852", "85291234567"}, {"85291234567", "852", "85291234567"}, {"8613800138000", "852", "13800138000"},
		{"0912345678", "886", "886912345678"}, {"886912345678", "886", "886912345678"}, {"81234567", "65", "6581234567"},
		{"6581234567", "65", "6581234567"}, {"07700900123", "44", "447700900123"},
	} {
		if got, err := NormalizePhone(tt.addr, 0, tt.code); got != tt.want || (err != nil) != (tt.want == "") {
			t.Errorf("NormalizePhone(%s, 0, %s) = %q, %v; want %q", tt.addr, tt.code, got, err, tt.want)
		}
	}
}

// The account's country_code is added only to numbers that have no country code.
func TestNumbersOfTheAccountsCountry(t *testing.T) {
	doc := replaceOne(t, fieldPolicy, "system_id: any,", `system_id: any, country_code: "852",`)
	acct := compile1(t, replaceOne(t, doc, `text: "${content}",`, `text: "${content}", numbers: any,`), "any")
	for addr, want := range map[string]string{
		"91234567": "85291234567", "0091234567890": "91234567890", "+85291234567": "85291234567", "+8613800138000": "13800138000",
	} {
		m := submitSM("hello")
		m.DestAddrTON, m.DestinationAddr = 0, addr
		if got, err := acct.NewMessage(m, fieldNow); err != nil || got.Phone != want {
			t.Errorf("destination %s: Phone = %q, want %s; err = %v", addr, got.Phone, want, err)
		}
	}
}

// releasedDigits is stripSeparators as in release 0.16.0, which cleans no address. All other steps
// of readPhone see only its results.
func releasedDigits(addr string) (digits string, plus, ok bool) {
	if addr, ok = cutFraction(addr); !ok {
		return "", false, false
	}
	addr, plus = strings.CutPrefix(addr, "+")
	digits = strings.NewReplacer(" ", "", "-", "", ".", "", "(", "", ")", "").Replace(addr)
	return digits, plus, digits != "" && strings.Trim(digits, "0123456789") == ""
}

// randomAddress returns a number with a random prefix and ending, and with random insertions.
func randomAddress(random *rand.Rand) string {
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	addr := []rune(pick("", "", "", "+", "0", "00", "86", "+86", "0086", "(86)", "+(86)", "(+86)", "( +1 )", "（＋８６）", "+44 (0)", "+852", "+886 0") +
		pick("13900139000", "13105550123", "17612345678", "7700900123", "91234567", "912345678", "１３９００１３９０００") +
		pick("", "", "", ".0", ".00", ".5", "。0", "/1", "转1"))
	for range random.IntN(4) {
		extra := pick(" ", " ", "-", ".", "(", ")", "+", "0", "7", "\t", "\u00a0", "\u3000", "\u2028", "\u202d", "\ufeff", "－", "５", "x")
		addr = slices.Insert(addr, random.IntN(len(addr)+1), []rune(extra)...)
	}
	return string(addr)
}

// An address that release 0.16.0 accepts keeps its number. That release also reads the same number
// from each stored address, as it must after a rollback.
func TestCleaningChangesNoNumber(t *testing.T) {
	a := compile1(t, numbersPolicy, "any")
	random := rand.New(rand.NewPCG(1, 2))
	var acceptedBefore, onlyNow int
	for range 50000 {
		addr := randomAddress(random)
		digits, plus, ok := stripSeparators(addr)
		oldDigits, oldPlus, oldOK := releasedDigits(addr)
		switch {
		case oldOK && (!ok || digits != oldDigits || plus != oldPlus):
			t.Fatalf("%q is read as %s, %t, %t; want %s, %t as before", addr, digits, plus, ok, oldDigits, oldPlus)
		case oldOK:
			acceptedBefore++
		case ok:
			onlyNow++
		}
		var m store.Message
		if a.setDestination(&m, store.Address{Addr: addr}, submittedSchedule{}) != nil {
			continue
		}
		if stored, storedPlus, storedOK := releasedDigits(m.Dest.Addr); !storedOK || stored != digits || storedPlus != plus {
			t.Fatalf("%q is stored as %q, which the release reads as %s, %t; want %s, %t", addr, m.Dest.Addr, stored, storedPlus, digits, plus)
		}
		isASCII := !strings.ContainsFunc(addr, func(r rune) bool { return r > unicode.MaxASCII })
		if oldOK && isASCII && m.Dest.Addr != addr {
			t.Fatalf("%q is stored as %q, so its receipt would change", addr, m.Dest.Addr)
		}
	}
	if acceptedBefore < 5000 || onlyNow < 5000 {
		t.Errorf("%d addresses were accepted before, and %d only now; want 5000 of each", acceptedBefore, onlyNow)
	}
}
