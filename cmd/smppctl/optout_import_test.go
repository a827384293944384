package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"smppbridge/cmd/smppctl/internal/optoutcmd"
)

func emptyWorkbook(t *testing.T) string {
	var file strings.Builder
	if err := excelize.NewFile().Write(&file); err != nil {
		t.Fatal(err)
	}
	return file.String()
}

func TestOptOutSendsTheNumbersThatWereMeant(t *testing.T) {
	for _, tt := range []struct{ args, file, sent, said string }{
		{"add 13512340000.0 １８６１２３４５６７８", "", "add:[13512340000 18612345678]", "1 of 2"},
		{"remove 13512340000.0 135123400000", "", "remove:[13512340000 135123400000]", "1 of 2"},
		{"add 1.35E+10", "", "[]", "lost digits"},
		{"import -", "day,phone\n2027-01-05,13512340000.0\n", "add:[13512340000]", "1 of 1"},
		{"import - --column 2", "18612345678,13512340000\n", "add:[13512340000]", "1 of 1"},
		{"import - --sheet May", emptyWorkbook(t), "[]", `there is no sheet "May"`},
		{"import - --account hongkong", "2027-01-05,6123 4567\n", "add:[61234567]", "1 of 1"},
		{"import - --dry-run", "phone\n13512340000\n", "[]", "line 2: 135****0000\nlines without a number: 1 (1)"},
		{"import -", strings.Repeat("13512340000\n", optoutcmd.ChunkSize) + "1351234000\n", "[]", "line 1001"},
	} {
		srv, bodies := optOutNode(t)
		out, err := runCommand(t, tt.file, strings.Fields("optout --account shop "+tt.args+" --http "+srv.URL)...)
		if sent := fmt.Sprint(*bodies); !strings.Contains(sent, tt.sent) || !strings.Contains(fmt.Sprint(out, err), tt.said) {
			t.Errorf("optout %s: requests = %.80s, output = %q, error = %v; want %s in the requests, and %q in the output or the error", tt.args, sent, out, err, tt.sent, tt.said)
		}
	}
}
