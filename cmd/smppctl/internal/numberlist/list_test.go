package numberlist

import (
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"smppbridge/bridge/provider"
)

const both = "13512340000 18612345678"

// result parses the content of a file. It returns the phone numbers or the error text. In the
// content, <A> and <B> are placeholders for the two numbers above.
func result(file string, opts Options) string {
	if !strings.HasPrefix(file, "PK") {
		file = strings.NewReplacer("<A>", both[:11], "<B>", both[12:]).Replace(file)
	}
	list, err := Read([]byte(file), opts)
	if err != nil {
		return err.Error()
	}
	var phones []string
	for _, n := range list.Numbers {
		phones = append(phones, provider.BareNumber(n.Phone))
	}
	return strings.Join(phones, " ")
}

func TestFormsOfOneList(t *testing.T) {
	for _, file := range []string{
		"<A>\r<B>", "Li,<A>\nTotal Ltd,<B>\nTotal,32124685678", "<A>, # was 13700000000\n<B>,", "<A>.0\n<B>.00", "<A>,0;x\n<B>,0;y", "1.3512340000E+10\n1.8612345678e10",
		"<A>,<B>", "<A> <B>", "<A>、<B>", "<A>，<B>", "135 1234 0000 186 1234 5678", "Li,<A>/<B>", "Li,\"<A>\n<B>\"",
		"+86 135 1234 0000\n(+86) 186-1234-5678", "0086 <A>\n86<B>", "１３５１２３４００００\n\u202d<B>\u202c",
		"\"<A>\"\n'<B>", "=\"<A>\",x\n=\"<B>\",y", "\"13,512,340,000\"\n\"18,612,345,678.00\"", "1,\t<A>\t,x\n2,\t<B>\t,y",
		"2027-01-05,<A>\n20270106,<B>", "202701050001\t<A>\n202701050002\t<B>", "10002345 <A>\n10002346 <B>",
		"2027-01-05 10:00:00 Li Na <A> 3\n赵六<B>", "Room #3,<A>\n\"Li, Na\",<B>",
		"名单20270105\n\n姓名,手机\n甲,<A>\n乙,\n姓名,手机\n丙,<B>\n合计,2", "\xca\xd6\xbb\xfa\n<A>\n<B>",
		"<A>,Ren\xe9\n<B>,张三\xe4", "<A>,1795000000\n<B>,1795000001", "<A> 20270105103000\n<B>", "<A>(Li)\n<B>（张）",
		"country,phone\n86,<A>\n+86,<B>",
		"id,mobile\n15000000001,<A>\n15000000002,<B>", " # 13700000000\n<A> # was 13700000001\n<B>;Li",
	} {
		if got := result(file, Options{}); got != both {
			t.Errorf("result(%q) = %s, want %s", file, got, both)
		}
	}
}

func TestRefusals(t *testing.T) {
	for file, want := range map[string]string{
		"<A>\n\n1.86E+10":             "line 3, column 1: the number is in scientific",
		"x;1,86123E+10":               "line 1, column 2: the number is in scientific",
		"1861234567\n<A>":             "line 1, column 1: the number has too few",
		"<A>\n<B>0":                   "line 2, column 1: the number has too few",
		"<A>,1861234567":              "line 1, column 2",
		"<A> 1861234567":              "line 1, column 1",
		"1861234567 8":                "line 1, column 1",
		"1861234567.8":                "line 1, column 1",
		"1861234567.0":                "line 1, column 1",
		"186****5678\n<A>":            "line 1, column 1",
		"<A>\n3512340000":             "line 2, column 1",
		"#N/A,Li\n<A>,Wu":             "line 1, column 1",
		"Li,#REF!\nWu,<A>":            "line 1, column 2",
		"n,phone\nLi, Na,<A>\nWu,<B>": "line 2, column 3",
		"n,phone\nLi,<A>\n<B>":        "line 3, column 1",
		"country,phone\n49,<A>":       "line 2, column 1: the country code",
		"<A>\n18612\xff45678":         "line 2, column 1",
		"NUMBER  SINCE (UTC+8)  BY\n135****0000  x": "--unmasked",
		"<A>\nunknown":             "line 2, column 1",
		"202701050001,1861234567":  "line 1, column 2",
		"+49 151 23456789 3":       "the last digits",
		"44 7700 900123 3":         "the last digits",
		"<A> 447700900123":         "unclear",
		"customer,agent\n<A>,<B>":  "line 2: columns 1 and 2",
		"Li,<A>\n<B>,Wu":           "line 2: columns 2 and 1",
		"<A>,\"Li\n<B>,Wu":         "line 1: a quoted field",
		"2027-01-05\n2027-01-06":   "found no phone number",
		"\xD0\xCF\x11\xE0\xA1\xB1": "save it as .xlsx",
		"PK\x03\x04":               "read as .xlsx",
	} {
		if got := result(file, Options{}); !strings.Contains(got, want) || strings.Contains(got, "1234") {
			t.Errorf("result(%q) = %s, want an error that contains %s and no phone number", file, got, want)
		}
	}
}

func TestCountriesAndColumns(t *testing.T) {
	for _, tt := range []struct {
		file string
		opts Options
		want string
	}{
		{"+44 7700 900123 3\n0044 (0)7700 900124 12\n+33 6 12 34 56 78 90\n+852 6123 4567 1", Options{}, "447700900123 447700900124 33612345678 85261234567"},
		{"+44 (0)7700 900123\n447700900124\n85261234567\n+1 (202) 555-0123", Options{}, "447700900123 447700900124 85261234567 12025550123"},
		{"2027-01-05,6123 4567", Options{CountryCode: "852"}, "61234567"},
		{"07700 900123,Ann", Options{CountryCode: "44"}, "07700900123"},
		{"a,b,c\n<A>,13700000000,<B>", Options{Columns: []int{1, 3}}, both},
		{"<A>", Options{Columns: []int{2}}, "lines 1 to 1: found no phone number"},
		{"<A>", Options{Columns: []int{0}}, "--column: the first column is 1"},
		{"4791234567\n4520123456\n3546111234\n376312345", Options{}, "4791234567 4520123456 3546111234 376312345"},
		{"NUMBER  SINCE  BY\n", Options{}, ""},
		{"NUMBER  SINCE (UTC+8)  BY\n", Options{}, ""},
		{"name,phone\n", Options{}, ""},
		{"", Options{}, ""},
	} {
		if got := result(tt.file, tt.opts); got != tt.want {
			t.Errorf("%q with %+v: got %s, want %s", tt.file, tt.opts, got, tt.want)
		}
	}
}

func TestWorkbook(t *testing.T) {
	book := excelize.NewFile()
	defer book.Close()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	check := func(sheet, want string) {
		t.Helper()
		file, err := book.WriteToBuffer()
		must(err)
		if got := result(file.String(), Options{Sheet: sheet}); !strings.HasPrefix(got, want) {
			t.Errorf("sheet %q: got %s, want %s", sheet, got, want)
		}
	}
	_, err := book.NewSheet("名单")
	must(err)
	scientific, err := book.NewStyle(&excelize.Style{NumFmt: 11})
	must(err)
	must(book.SetCellStr("Sheet1", "A1", "Notes"))
	must(book.SetCellDefault("名单", "B2", "1.351234E10"))
	must(book.SetSheetRow("名单", "A3", &[]any{46346.512345, int64(18612345678)}))
	must(book.SetCellStyle("名单", "B3", "B3", scientific))
	check("", both)
	must(book.SetCellStr("Sheet1", "A4", "1.37E+10"))
	check("", `sheets "Sheet1" and "名单" both`)
	check("名单", both)
	check("Sheet1", `sheet "Sheet1": line 4, column 1: the number is in scientific`)
	check("other", "there is no sheet")
}

func TestPrintedListKeepsItsCountries(t *testing.T) {
	const rest = "  2027-01-05 10:00:00  operator\n"
	list, err := Read([]byte("NUMBER  SINCE  BY\n13512340000"+rest+"447700900123"+rest), Options{CountryCode: "44"})
	want := []Number{{"+8613512340000", 2}, {"+447700900123", 3}}
	if err != nil || !slices.Equal(list.Numbers, want) {
		t.Errorf("Read() = %v, %v; want %v", list, err, want)
	}
}

func TestExcelsSeparatorLineDecides(t *testing.T) {
	file := "\uFEFFsep=,\r\na;b,13800138000\r\nc;d,13800138001\r\n"
	list, err := Read([]byte(file), Options{})
	if err != nil || len(list.Numbers) != 2 || list.Columns[0] != 2 || len(list.Skipped) > 0 {
		t.Errorf("Read(%q) = %+v, %v, want both numbers of column 2", file, list, err)
	}
}

func TestLinesInDifferentEncodings(t *testing.T) {
	const nameInGBK, commaInGBK = "\xcd\xf5\xc3\xf7", "\xa3\xac"
	for _, file := range []string{
		"欧阳张三丰李四王五，<A>\n" + nameInGBK + commaInGBK + "<B>\n",
		"<A> # " + strings.Repeat(nameInGBK, 9) + "\n１８６１２３４５６７８\n",
	} {
		if got := result(file, Options{}); got != both {
			t.Errorf("result(%q) = %s, want %s", file, got, both)
		}
	}
}

func TestCutUTF16IsRefused(t *testing.T) {
	file := "\xff\xfe" + strings.Join(strings.Split("13512340000\n+85291234567", ""), "\x00")
	if got := result(file, Options{}); !strings.Contains(got, "line 2: not text") {
		t.Errorf("result = %s, want an error for line 2", got)
	}
}
