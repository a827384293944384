package spreadsheet

import (
	"encoding/csv"
	"slices"
	"strings"
	"testing"
)

func TestCellsStayText(t *testing.T) {
	want := map[string]string{"a;=1+1": "a;'=1+1"}
	for _, s := range []string{"=1+1", "+8613800138000", "-1", "@SUM(A1)", " =A1", "\t=A1", "\r\n=A1", "\u3000＝A1"} {
		want[s] = "'" + s
	}
	for _, s := range []string{"0000001e10", "8613800138000", "000", "１２", "1-2", "3月5日", "MAR1", "dec-01", "True", "¥5", "(1)", ".5", "#N/A"} {
		want[s] = s + "\t"
	}
	for _, s := range []string{"", "shop", "marketing", "bank-otp", "SMS_1", "MK:0012", "138****8000", "速通银行"} {
		want[s] = s
	}
	for in, cell := range want {
		if got := Text(in); got != cell {
			t.Errorf("escaped cell = %q, want %q for the input %q", got, cell, in)
		}
	}
}

func TestLineIsCSV(t *testing.T) {
	want := []string{"", "a,b", `"a"`, "a\nb", "1\t", "a;b", "银行"}
	got, err := csv.NewReader(strings.NewReader(Line(want))).Read()
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("parsed line = %q, %v; want %q", got, err, want)
	}
}
