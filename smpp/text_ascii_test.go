package smpp

import "testing"

func TestGSMLettersCalledASCII(t *testing.T) {
	for _, tt := range []struct{ name, octets, want string }{
		{"small o with stroke", "S\x0cren", "Søren"},
		{"capital O with stroke", "\x0bystein", "Øystein"},
		{"at the end of a word", "Troms\x0c", "Tromsø"},
		{"alone in a line", "tube \x0b 12", "tube Ø 12"},
		{"a with grave", "Niccol\x7f", "Niccolà"},
		{"the rest is GSM too", "S\x0cren M\x7eller", "Søren Müller"},
		{"with an at sign", "a\x0cb@c", "a\x0cb@c"},
		{"with a dollar sign", "a\x7f $5", "a\x7f $5"},
		{"with an underscore", "a\x0bb_c", "a\x0bb_c"},
		{"a page break at the end", "Code [4711].\x0c", "Code [4711].\x0c"},
		{"a page break after a line", "Code\r\n\x0c4711", "Code\r\n\x0c4711"},
		{"a tab", "a\tb", "a\tb"},
		{"nothing reveals the umlaut", "M\x7eller", "M~ller"},
	} {
		if got, err := DecodeText(DataCodingASCII, AlphabetGSM7, tt.octets); got != tt.want || err != nil {
			t.Errorf("%s: DecodeText(%q) = %q, %v; want %q", tt.name, tt.octets, got, err, tt.want)
		}
		_, err := EncodeText(DataCodingASCII, AlphabetGSM7, tt.octets)
		if readBack := tt.octets == tt.want; (err == nil) != readBack {
			t.Errorf("%s: EncodeText(%q) = %v, want success = %v", tt.name, tt.octets, err, readBack)
		}
	}
}
