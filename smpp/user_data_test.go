package smpp

import "testing"

func TestUserDataOfOldClients(t *testing.T) {
	tests := []struct {
		name         string
		coding       byte
		zero         Alphabet
		octets, want string
		part         bool
		status       Status
	}{
		{name: "port element before the concatenation element", octets: "\x0B\x05\x04\x0B\x84\x23\xF0\x00\x03\x2A\x03\x02x", want: "x", part: true},
		{name: "part 1 of 1", octets: "\x05\x00\x03\x2A\x01\x01x", want: "x"},
		{name: "part 0", octets: "\x05\x00\x03\x2A\x02\x00x", status: StatusInvEsmClass},
		{name: "national language table with a message class", coding: 0xF0, octets: "\x03\x25\x01\x06x", want: "x", status: StatusInvDCS},
		{name: "a refused part is still reported as a part", octets: "\x08\x25\x01\x01\x00\x03\x2A\x02\x01x", want: "x", part: true, status: StatusInvDCS},
		{name: "default table", octets: "\x03\x25\x01\x00x", want: "x"},
		{name: "UCS-2 needs no table", coding: 8, octets: "\x03\x25\x01\x01\x00x", want: "\x00x"},
		{name: "padded UCS-2", coding: 0x18, octets: "\x00x\x00\x00\x00\x00\x00", want: "\x00x"},
		{name: "little-endian", coding: 8, octets: "\xFF\xFEx\x00\x00\x00", want: "\xFF\xFEx\x00"},
		{name: "only a NUL", coding: 8, octets: "\x00"},
		{name: "GBK", coding: 15, octets: "\xC4\xFA\x00", want: "\xC4\xFA"},
		{name: "UTF-8 as data_coding 0", zero: AlphabetUTF8, octets: "您\x00", want: "您"},
	}
	for _, tt := range tests {
		m := SubmitSM{DataCoding: tt.coding, ShortMessage: tt.octets}
		_, got, part, err := m.SegmentIn(tt.zero)
		if got != tt.want || part != tt.part || StatusOf(err, StatusSysErr) != tt.status {
			t.Errorf("%s: text = %q, multipart = %t, error = %v; want %q, %t, %v", tt.name, got, part, err, tt.want, tt.part, tt.status)
		}
	}
}

func TestTextIsNotTakenForHeaderOrTerminator(t *testing.T) {
	for _, text := range []string{"é@home", "¥100 paid", "\nYour code is 1234", "@@@@@@", "Фото 1", "तारीख 12", "رمز 1234", "一α周一", "😀"} {
		m := SubmitSM{DataCoding: ChooseDataCoding(AlphabetGSM7, text)}
		m.ShortMessage, _ = EncodeText(m.DataCoding, AlphabetGSM7, text)
		if _, got, part, err := m.SegmentIn(AlphabetGSM7); got != m.ShortMessage || part || err != nil {
			t.Errorf("Segment of %q: text = %q, multipart = %t, error = %v; want the unchanged text as a single message", text, got, part, err)
		}
	}
}
