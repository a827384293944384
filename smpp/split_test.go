package smpp

import (
	"slices"
	"strings"
	"testing"
)

func TestSplit(t *testing.T) {
	a, han := strings.Repeat("a", 160), strings.Repeat("码", 80)
	tests := []struct {
		name   string
		coding byte
		zero   Alphabet
		wide   bool
		text   string
		want   []int // lengths of the parts in octets
	}{
		{"GSM, two full parts", 0, AlphabetGSM7, false, a[:153] + a[:153], []int{153, 153}},
		{"GSM, two full parts and one character", 0, AlphabetGSM7, false, a[:153] + a[:154], []int{153, 153, 1}},
		{"GSM, 16-bit reference", 0, AlphabetGSM7, true, a[:152] + a[:153], []int{152, 152, 1}},
		{"GSM, escape pair across the part boundary", 0, AlphabetGSM7, false, a[:152] + "€" + a[:20], []int{152, 22}},
		{"GSM, escape pair at the end of a part", 0, AlphabetGSM7, false, a[:151] + "€" + a[:20], []int{153, 20}},
		{"GSM, only escape pairs", 0, AlphabetGSM7, false, strings.Repeat("€", 100), []int{152, 48}},
		{"GSM with a message class", 0xF0, AlphabetLatin1, false, a, []int{153, 7}},
		{"ASCII", DataCodingASCII, AlphabetGSM7, false, a, []int{153, 7}},
		{"UCS-2", DataCodingUCS2, AlphabetGSM7, false, han, []int{134, 26}},
		{"UCS-2, 16-bit reference", DataCodingUCS2, AlphabetGSM7, true, han, []int{132, 28}},
		{"UCS-2, surrogate pair across the part boundary", DataCodingUCS2, AlphabetGSM7, false, han[:3*66] + "😀" + han[:3*5], []int{132, 14}},
		{"UCS-2, surrogate pair at the end of a part", DataCodingUCS2, AlphabetGSM7, false, han[:3*65] + "😀" + han[:3*5], []int{134, 10}},
		{"UCS-2 with a message class", 0x18, AlphabetGSM7, false, han, []int{134, 26}},
		{"Latin-1", DataCodingLatin1, AlphabetGSM7, false, strings.Repeat("é", 141), []int{134, 7}},
		{"UTF-8", 0, AlphabetUTF8, false, han[:3*47], []int{132, 9}},
		{"GB 18030, two and four octets", 0, AlphabetGBK, false, "a" + han[:3*65] + "😀" + han[:3], []int{131, 6}},
		{"255 parts", 0, AlphabetGSM7, false, strings.Repeat(a[:153], 255), slices.Repeat([]int{153}, 255)},
		{"256 parts", 0, AlphabetGSM7, false, strings.Repeat(a[:153], 255) + "a", nil},
		{"empty", 0, AlphabetGSM7, false, "", []int{0}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			octets, err := EncodeText(tt.coding, tt.zero, tt.text)
			if err != nil {
				t.Fatal(err)
			}
			_, size := SMSSize(tt.coding, tt.zero, tt.wide)
			parts, err := Split(tt.coding, tt.zero, octets, size)
			if tt.want == nil {
				if err == nil {
					t.Errorf("got %d parts, want an error", len(parts))
				}
				return
			}
			var got []int
			for i, part := range parts {
				got = append(got, len(part))
				if _, err := DecodeText(tt.coding, tt.zero, part); err != nil {
					t.Errorf("cannot decode part %d separately: %v", i+1, err)
				}
			}
			if err != nil || !slices.Equal(got, tt.want) || strings.Join(parts, "") != octets {
				t.Errorf("part sizes = %v (error %v), want %v", got, err, tt.want)
			}
		})
	}
	if _, err := Split(4, AlphabetGSM7, "binary", 134); StatusOf(err, StatusOK) != StatusInvDCS {
		t.Errorf("8-bit data: got %v, want ESME_RINVDCS", err)
	}
}

func TestSMSSize(t *testing.T) {
	for _, tt := range []struct {
		coding            byte
		zero              Alphabet
		alone, part, wide int
	}{
		{0, AlphabetGSM7, 160, 153, 152},
		{0, AlphabetASCII, 140, 134, 133},
		{0, AlphabetGBK, 140, 134, 133},
		{DataCodingASCII, AlphabetGBK, 160, 153, 152},
		{DataCodingUCS2, AlphabetGSM7, 140, 134, 133},
		{0x10, AlphabetGBK, 160, 153, 152},
		{0x18, AlphabetGSM7, 140, 134, 133},
		{0xF1, AlphabetGBK, 160, 153, 152},
	} {
		alone, part := SMSSize(tt.coding, tt.zero, false)
		if _, wide := SMSSize(tt.coding, tt.zero, true); alone != tt.alone || part != tt.part || wide != tt.wide {
			t.Errorf("SMSSize(%#x, %v): single SMS = %d, part = %d, part with a 16-bit reference = %d; want %d, %d, %d",
				tt.coding, tt.zero, alone, part, wide, tt.alone, tt.part, tt.wide)
		}
	}
}

// FuzzSplit checks that each part is within the size limit and can be decoded separately. The
// joined parts must equal the input.
func FuzzSplit(f *testing.F) {
	f.Add("a€码😀", byte(0), byte(AlphabetGSM7), 4)
	f.Add("码😀é", byte(0), byte(AlphabetGBK), 5)
	f.Fuzz(func(t *testing.T, text string, coding, zero byte, size int) {
		octets, err := EncodeText(coding, Alphabet(zero), text)
		if err != nil || size < 4 {
			return
		}
		parts, err := Split(coding, Alphabet(zero), octets, size)
		if err != nil {
			return
		}
		for i, part := range parts {
			if _, err := DecodeText(coding, Alphabet(zero), part); err != nil || len(part) > size {
				t.Errorf("part %d is too long or cannot be decoded: size = %d, limit = %d, error = %v", i+1, len(part), size, err)
			}
		}
		if strings.Join(parts, "") != octets {
			t.Error("the joined parts differ from the input")
		}
	})
}
