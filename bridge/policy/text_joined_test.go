package policy

import (
	"testing"

	"smppbridge/smpp"
	"smppbridge/store"
)

func TestDecodeJoined(t *testing.T) {
	// run encodes a part as a joined message with several data_codings stores it.
	run := func(dataCoding byte, octets string) string {
		return string([]byte{dataCoding, byte(len(octets))}) + octets
	}
	code := run(8, "\x78\x01") // 码
	for _, tt := range []struct {
		name     string
		alphabet smpp.Alphabet
		octets   string
		want     string
	}{
		{"ASCII after UCS-2", 0, code + run(1, "482913"), "码482913"},
		{"GSM after UCS-2", 0, code + run(0, "4829"), "码4829"},
		{"an odd length", 0, code + run(0, "\x00"), "码@"},
		{"GSM's @ in a text of odd length", 0, code + run(0, "\x00ab"), "码@ab"},
		{"GSM's @ in half of the pairs", 0, code + run(0, "ab\x00c"), "码ab@c"},
		{"UCS-2 after ASCII", 0, run(1, "No") + code, "No码"},
		{"three runs", 0, code + run(3, "\xe9!") + code, "码é!码"},
		{"GBK after UCS-2", smpp.AlphabetGBK, code + run(0, "\xd2\xbb"), "码一"},
		{"letters whose pairs are common Chinese", 0, code + run(0, "cn"), "码cn"},
		{"GSM's @ among such letters", 0, code + run(0, "a\x00b.cn"), "码a@b.cn"},
		{"GSM's $ at the end", 0, code + run(0, "100\x02"), "码100$"},
		{"GSM's ¡ after UCS-2", 0, code + run(0, "\x40Hola!"), "码¡Hola!"},
		{"line breaks", 0, code + run(1, "\r\n\n\n"), "码\r\n\n\n"},
		{"a line break", 0, code + run(1, "\r\n"), "码\r\n"},
		{"a line break and a digit", 0, code + run(1, "\n1"), "码\n1"},
		{"GSM after Latin-1", 0, run(3, "\xe9") + run(0, "\x7e"), "éü"},
		{"GSM's ¡ and é after Latin-1", 0, run(3, "\xe9") + run(0, "\x40\x05"), "é¡é"},
		{"Latin-1 after Cyrillic", 0, run(6, "\xd4") + run(3, "caf\xe9"), "дcafé"},
		{"UCS-2 after GBK", 0, run(15, "\xd2\xbb") + run(8, "\x9a\x8c\x8b\xc1"), "一验证"},

		{"unlabelled digits", 0, code + run(0, "\x004\x008"), "码48"},
		{"unlabelled digits and a full stop", 0, code + run(0, "\x004\x30\x02"), "码4。"},
		{"unlabelled punctuation", 0, code + run(0, "\x20\x1d\x30\x02"), "码”。"},
		{"an unlabelled full stop after traditional Chinese", 0, code + run(0, "\x62\x36\x001\x30\x02"), "码戶1。"},
		{"mislabelled digits", 0, code + run(3, "\x004\x008"), "码48"},
		{"unlabelled UCS-2 with a control character", smpp.AlphabetLatin1, code + run(0, "\x00t\x00\x92\x00s"), "码t\u0092s"},
		{"unlabelled little-endian digits", 0, run(8, "\xff\xfe\x01\x78") + run(0, "4\x008\x00"), "码48"},
		{"unlabelled Chinese as Latin-1", smpp.AlphabetLatin1, code + run(0, "\x9a\x8c\x8b\xc1"), "码验证"},
		{"unlabelled Chinese as UTF-8", smpp.AlphabetUTF8, code + run(0, "\x9a\x8c\x8b\xc1"), "码验证"},
		{"unlabelled digits after a message class", 0, run(0x18, "\x78\x01") + run(0, "\x004\x008"), "码48"},
		{"unlabelled Cyrillic", 0, code + run(0, "\x04\x34\x04\x30"), "码да"},
		{"unlabelled Chinese as GSM", 0, code + run(0, "\x65\x36\x52\x30\x30\x02"), "码收到。"},
		{"unlabelled Chinese without control characters", smpp.AlphabetLatin1, code + run(0, "\x53\xd6\x4e\xf6"), "码取件"},
		{"mislabelled traditional Chinese", 0, code + run(3, "\x9a\x57\x8b\x49"), "码驗證"},
		{"unlabelled GBK", smpp.AlphabetLatin1, run(15, "\xd2\xbb") + run(0, "\xd2\xbb"), "一一"},
		{"unlabelled punctuation in GBK", smpp.AlphabetLatin1, run(15, "\xd2\xbb") + run(0, "\xa3\xa1"), "一！"},
		{"mislabelled UTF-8", smpp.AlphabetUTF8, run(0, "一") + run(3, "一"), "一一"},
		{"unlabelled GSM", smpp.AlphabetLatin1, run(0x10, "\x05") + run(0, "j\x11d"), "éj_d"},
		{"a control character in both readings", 0, run(3, "a") + run(8, "\x00\x07"), "a\a"},
		{"unlabelled ASCII", 0, run(3, "\xe9 ") + run(0, "j_d@x.cn"), "é j_d@x.cn"},
		{"unlabelled between labelled parts", 0, run(8, "\xff\xfe\x01\x78") + run(0, "4\x00") + run(8, "\x36\x65"), "码4收"},
		{"zeros after another alphabet", 0, run(1, "a") + run(0, "\x00b"), "a@b"},
		{"a character that spans two alphabets", smpp.AlphabetLatin1, run(15, "\xd2") + run(0, "\xbb"), "一"},
		{"a character that spans two codings", smpp.AlphabetGBK, run(15, "\xd2") + run(0, "\xbb"), "一"},
	} {
		if got, err := decodeJoined(0xA0, tt.alphabet, tt.octets); err != nil || got != tt.want {
			t.Errorf("%s: decodeJoined = %q, %v; want %q", tt.name, got, err, tt.want)
		}
	}
}

func BenchmarkMatchJoined(b *testing.B) {
	a := compiled(b).Accounts["otp"]
	joined := store.Message{Dest: store.Address{Addr: "13800138000"}, Phone: "13800138000", Parts: []store.Number{1, 2},
		DataCoding: smpp.DataCodingUCS2, Text: submitSM("您的验证码是4711。").ShortMessage}
	b.ReportAllocs()
	for b.Loop() {
		m := joined
		if _, err := a.MatchJoined(&m); err != nil {
			b.Fatal(err)
		}
	}
}
