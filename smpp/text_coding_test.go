package smpp

import (
	"strings"
	"testing"
	"unicode/utf8"
)

// The test tries all 256 values of data_coding. alphabetOf must accept only the values listed
// below.
func TestEveryDataCoding(t *testing.T) {
	want := map[byte]Alphabet{
		0: AlphabetUTF8, 1: AlphabetASCII, 3: AlphabetLatin1, 6: AlphabetCyrillic, 7: AlphabetHebrew,
		8: AlphabetUCS2, 15: AlphabetGBK,
	}
	for class := range byte(4) {
		want[0x10+class], want[0x18+class] = AlphabetGSM7, AlphabetUCS2
		want[0xF0+class], want[0xF8+class] = AlphabetGSM7, AlphabetGSM7 // in the range 0xF0 to 0xFF, bit 3 is ignored
	}
	for dcs := range 256 {
		got, err := alphabetOf(byte(dcs), AlphabetUTF8)
		a, ok := want[byte(dcs)]
		if ok != (err == nil) || got != a {
			t.Errorf("alphabetOf(0x%02X) = %s, %v; want %s (supported: %v)", dcs, got, err, a, ok)
		}
		if !ok && StatusOf(err, StatusOK) != StatusInvDCS {
			t.Errorf("0x%02X: got %v, want ESME_RINVDCS", dcs, err)
		}
	}
}

// Every character that an alphabet can encode survives a round trip.
func TestEveryUnicodeCharacterRoundTrips(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	had := map[byte]int{}
	for _, coding := range []byte{DataCodingCyrillic, DataCodingHebrew, DataCodingUCS2, DataCodingGBK} {
		for r := rune(0); r <= utf8.MaxRune; r++ {
			if !utf8.ValidRune(r) || coding == DataCodingUCS2 && r == byteOrderMark {
				continue
			}
			text := string(r)
			octets, err := EncodeText(coding, 0, text)
			if err != nil {
				continue
			}
			had[coding]++
			if back, err := DecodeText(coding, 0, octets); err != nil || back != text {
				t.Fatalf("data_coding %d: %U was encoded as %x but decoded as %q (error %v)", coding, r, octets, back, err)
			}
		}
	}
	const all = 0x110000 - 0x800 // all Unicode code points except the surrogates
	want := map[byte]int{DataCodingCyrillic: 224, DataCodingHebrew: 188, DataCodingUCS2: all - 2, DataCodingGBK: all - 2068}
	for coding, n := range want {
		if had[coding] != n {
			t.Errorf("data_coding %d can encode %d characters, want %d", coding, had[coding], n)
		}
	}
}

// A sender can split a long message in the middle of a character. Both parts must pass
// CheckPart, and the joined parts must decode correctly.
func TestTextCutAnywhere(t *testing.T) {
	for _, tt := range []struct {
		name   string
		coding byte
		zero   Alphabet
		text   string
		step   int // octets between split positions
	}{
		{"GSM", 0, AlphabetGSM7, "5€{@}", 1},
		{"UTF-8", 0, AlphabetUTF8, "您😀é", 1},
		{"GBK", 15, 0, "您好€😀a", 1},
		{"UCS-2", 8, 0, "您😀a", 2},
		{"Cyrillic", 6, 0, "код", 1},
	} {
		octets, err := EncodeText(tt.coding, tt.zero, tt.text)
		if err != nil {
			t.Fatal(err)
		}
		for at := tt.step; at < len(octets); at += tt.step {
			first, second := octets[:at], octets[at:]
			for _, part := range []string{first, second} {
				if err := CheckPart(tt.coding, tt.zero, part); err != nil {
					t.Errorf("%s: CheckPart(%x) = %v, want nil", tt.name, part, err)
				}
			}
			if got, err := DecodeText(tt.coding, tt.zero, first+second); err != nil || got != tt.text {
				t.Errorf("%s split at %d: DecodeText = %q, %v; want the original text", tt.name, at, got, err)
			}
		}
	}
}

func TestPartsThatCanNeverBeRead(t *testing.T) {
	for _, tt := range []struct {
		name   string
		coding byte
		zero   Alphabet
		octets string
		want   Status
		offset int
	}{
		{"half a UTF-16 unit", 8, 0, "\x00a\x00", StatusInvMsgLen, -1},
		{"GSM", 0, AlphabetGSM7, "ab\x80", StatusInvDCS, 2},
		{"ASCII", 1, 0, "a\xFF", StatusInvDCS, 1},
		{"Hebrew", 7, 0, "a\xA1", StatusInvDCS, 1},
		{"binary", 4, 0, "x", StatusInvDCS, -1},
		{"8-bit message class", 0xF4, 0, "x", StatusInvDCS, -1},
		{"unknown alphabet", 0, alphabets, "x", StatusInvDCS, -1},
	} {
		checkTextError(t, tt.name, CheckPart(tt.coding, tt.zero, tt.octets), tt.want, tt.offset)
	}
}

// FuzzText checks that encoding and then decoding a text does not change it. It also checks
// that every error has an SMPP status.
func FuzzText(f *testing.F) {
	for _, text := range []string{"", "plain", "您好 €{}", "😀", "a\uFEFFb", "\uFFFE", "\uFFFD", "Ваш", "קוד", "\xFF"} {
		for _, coding := range []byte{0, 1, 3, 6, 7, 8, 15, 0x10, 0x18, 0xF0, 4} {
			f.Add(coding, byte(AlphabetGBK), text)
		}
	}
	f.Add(byte(15), byte(0), "\x81\x3A\x81\x30\xC4\xFA\x80\xFF")
	f.Fuzz(func(t *testing.T, coding, zero byte, s string) {
		a := Alphabet(zero)
		if octets, err := EncodeText(coding, a, s); err == nil {
			want := s
			if actual, _ := alphabetOf(coding, a); actual == AlphabetUCS2 {
				want = strings.ReplaceAll(s, "\uFEFF", "")
			}
			if back, err := DecodeText(coding, a, octets); err != nil || back != want {
				t.Errorf("%q was encoded as %x but decoded as %q (error %v)", s, octets, back, err)
			}
			if err := CheckPart(coding, a, octets); err != nil {
				t.Errorf("CheckPart(%x): %v", octets, err)
			}
		} else if StatusOf(err, StatusOK) == StatusOK {
			t.Errorf("the error of EncodeText has no SMPP status: %v", err)
		}
		text, err := DecodeText(coding, a, s)
		if err != nil {
			if StatusOf(err, StatusOK) == StatusOK {
				t.Errorf("the error of DecodeText has no SMPP status: %v", err)
			}
			return
		}
		if !utf8.ValidString(text) {
			t.Fatalf("DecodeText(%x) = %x, want valid UTF-8", s, text)
		}
		checkRoundTrip(t, coding, a, text)
	})
}

// checkRoundTrip takes a result of DecodeText, encodes it and decodes it again. The text must
// not change. Encoding is allowed to fail for ASCII. The ASCII decoder also accepts GSM 7-bit,
// so the text may contain characters such as "€".
func checkRoundTrip(t *testing.T, coding byte, zero Alphabet, text string) {
	t.Helper()
	octets, err := EncodeText(coding, zero, text)
	if err != nil {
		if a, _ := alphabetOf(coding, zero); a != AlphabetASCII {
			t.Errorf("data_coding 0x%02X, %s: cannot encode the decoded text %q: %v", coding, zero, text, err)
		}
		return
	}
	if again, err := DecodeText(coding, zero, octets); err != nil || again != text {
		t.Errorf("data_coding 0x%02X, %s: round trip of %q = %q, %v; want the same text", coding, zero, text, again, err)
	}
}
