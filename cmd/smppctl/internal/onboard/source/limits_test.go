package source

import (
	"strings"
	"testing"

	"smppbridge/cmd/internal/onboard/export"
	"smppbridge/configs/testdata/memtest"
)

// Text files and captures have no size limit. They are read as a stream, and only the first rows
// of a table stay in memory.
func TestSourceMemory(t *testing.T) {
	size := memtest.Size(4 * export.HeadSize)
	const pcapHeader = "\xd4\xc3\xb2\xa1\x02\x00\x04\x00\x00\x00\x00\x00\x00\x00\x00\x00\xff\xff\x00\x00\x01\x00\x00\x00"
	for _, test := range []struct{ format, head, element string }{
		{"", "", "a\n"},
		{"csv", "", "a,a\n"},
		{"csv", "text,id\n", "a" + strings.Repeat(",", export.HeadSize/4) + "\n"},
		{"kannel", "", "[\n"},
		{"jasmin", "", "[\n"},
		{"pcap", pcapHeader, strings.Repeat("\x00", 16)},
	} {
		file := memtest.Fill(size, test.head, test.element, "")
		memtest.Check(t, test.format+" "+test.element, size, 50, func() {
			_, _ = Read(strings.NewReader(file), Options{Format: test.format}, func(string) {})
		})
	}
}
