package smpptext

import (
	"testing"

	"smppbridge/smpp"
)

// The route keeps the ESME's data_coding if that encoding can represent the text.
func TestEncoding(t *testing.T) {
	for _, tt := range []struct {
		name   string
		wanted byte
		zero   smpp.Alphabet
		text   string
		want   byte
	}{
		{"data_coding is kept", 0, smpp.AlphabetGSM7, "hello", 0},
		{"default alphabet cannot encode the text", 0, smpp.AlphabetGSM7, "你好", 8},
		{"default alphabet can encode the text", 0, smpp.AlphabetGBK, "你好", 0},
		{"flash", 0x18, smpp.AlphabetGSM7, "你好", 0x18},
		{"ASCII as UCS-2", 8, smpp.AlphabetGSM7, "hello", 8},
		{"GB 18030", 0x0F, smpp.AlphabetGSM7, "你好", 8},
		{"binary data_coding", 4, smpp.AlphabetGSM7, "hello", 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			coding, octets, err := encode(tt.wanted, tt.zero, tt.text)
			if err != nil || coding != tt.want {
				t.Fatalf("data_coding %#x (%v), want %#x", coding, err, tt.want)
			}
			if back, err := smpp.DecodeText(coding, tt.zero, octets); err != nil || back != tt.text {
				t.Errorf("decoded text = %q, error = %v; want %q", back, err, tt.text)
			}
		})
	}
}
