package numberlist

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"smppbridge/cmd/internal/sheet/xlsx"
	"smppbridge/configs/testdata/memtest"
)

// The limits are too large for a test, so the tests check the multiple on a smaller file.
const sampleSize = 256 << 10

func TestTextMemory(t *testing.T) {
	for _, element := range []string{"\n", ",", "a\n", "a,", "1\n", "13512340000\n", "13512340000,"} {
		file := []byte(memtest.Fill(memtest.Size(4*sampleSize)/4, "13512340000\n", element, "a"))
		memtest.Check(t, element, len(file), 150, func() { _, _ = Read(file, Options{}) })
		memtest.Check(t, element, len(file), 300, func() { _, _ = ReadRecords(file, Options{}) })
	}
}

func TestTooManyCells(t *testing.T) {
	err := eachRecord(strings.Repeat("\n", maxTextCells+1), "86", nil)
	if !strings.Contains(fmt.Sprint(err), "50 million cells") {
		t.Errorf("error = %v, want a refusal", err)
	}
}

func TestTooManyLines(t *testing.T) {
	file := []byte("phone\r\n" + strings.Repeat("13512340000\r\n", 1_000_001))
	memtest.Check(t, "refusal", len(file), 10, func() {
		if _, err := ReadRecords(file, Options{}); !hasText(err, "a million lines") {
			t.Errorf("error = %v, want a refusal", err)
		}
	})
	if got := filledLines("phone\n" + strings.Repeat("1\n", 1_000_000)); got > maxLines {
		t.Errorf("a million recipients and their header count as %d lines, want at most %d", got, maxLines)
	}
	emptyRows := []byte("13512340000,a\r\n" + strings.Repeat(",\r\n", 1_048_575))
	if _, err := ReadRecords(emptyRows, Options{}); err != nil {
		t.Errorf("error with a sheet's empty rows = %v, want none", err)
	}
}

func TestTooManyRows(t *testing.T) {
	if testing.Short() {
		t.Skip("needs much memory")
	}
	rows := `<row><c><v>13512340000</v></c></row>` + strings.Repeat(`<row><c><v>1</v></c></row>`, maxLines)
	if _, err := ReadRecords(rawWorkbook(t, rows, ""), Options{}); !errors.Is(err, errManyLines) {
		t.Errorf("error = %v, want %v", err, errManyLines)
	}
}

// rawWorkbook returns an .xlsx file with the XML of its rows and shared texts.
func rawWorkbook(t *testing.T, rows, texts string) []byte {
	const kinds = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
	const main = `xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"`
	const link = `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships"><Relationship Id="r1" Type="` + kinds + `/%s" Target="%s"/></Relationships>`
	var file bytes.Buffer
	archive := zip.NewWriter(&file)
	for name, content := range map[string]string{
		"_rels/.rels":                fmt.Sprintf(link, "officeDocument", "xl/workbook.xml"),
		"xl/_rels/workbook.xml.rels": fmt.Sprintf(link, "worksheet", "worksheets/sheet1.xml"),
		"xl/workbook.xml":            `<workbook ` + main + ` xmlns:r="` + kinds + `"><sheets><sheet name="S" sheetId="1" r:id="r1"/></sheets></workbook>`,
		"xl/worksheets/sheet1.xml":   `<worksheet ` + main + `><sheetData>` + rows + `</sheetData></worksheet>`,
		"xl/sharedStrings.xml":       `<sst ` + main + `>` + texts + `</sst>`,
	} {
		w, err := archive.Create(name)
		if err == nil {
			_, err = io.WriteString(w, content)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

func TestWorkbookMemory(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	const phone, empty = `<c><v>13512340000</v></c>`, "too many empty cells"
	size := sampleSize
	for _, test := range []struct{ name, first, cells, texts, listErr, recordsErr string }{
		{name: "only numbers", cells: phone},
		{name: "smallest cells", cells: phone + strings.Repeat("<c/>", 100)},
		{name: "far values", cells: phone + `<c r="XFD#"><v>1</v></c>`, listErr: "column 16384", recordsErr: "column 16384"},
		{name: "far formats", cells: phone + `<c r="XFD#" s="0"/>`},
		{name: "far formats and exponents", cells: `<c><v>1.351234E10</v></c><c r="XFD#"/>`},
		{name: "one far value", first: `<c r="XFD1"><v>1</v></c>`, cells: phone, recordsErr: empty},
		{name: "one long text", cells: phone + `<c t="s"><v>0</v></c>`, texts: "<si><t>" + strings.Repeat("a", 32_000) + "</t></si>", listErr: "repeats", recordsErr: "repeats"},
	} {
		var rows strings.Builder
		for y := 1; rows.Len() < size; y++ {
			fmt.Fprintf(&rows, `<row r="%d">%s%s</row>`, y, strings.ReplaceAll(test.cells, "#", fmt.Sprint(y)), test.first)
			test.first = ""
		}
		file := rawWorkbook(t, rows.String(), test.texts)
		memtest.Check(t, test.name, size, 150, func() {
			_, listErr := Read(file, Options{})
			_, recordsErr := ReadRecords(file, Options{})
			if !hasText(listErr, test.listErr) || !hasText(recordsErr, test.recordsErr) {
				t.Errorf("%s: errors = %v and %v, want %q and %q", test.name, listErr, recordsErr, test.listErr, test.recordsErr)
			}
		})
	}
}

// hasText reports whether err contains the text. An empty text stands for no error.
func hasText(err error, text string) bool {
	return err == nil && text == "" || err != nil && text != "" && strings.Contains(err.Error(), text)
}

// A tiny workbook may have 500,000 empty cells, and any workbook may use the last row.
func TestMostEmptyCells(t *testing.T) {
	if testing.Short() {
		t.Skip("needs much memory")
	}
	var rows strings.Builder
	for y := 1_048_576 - 29; y <= 1_048_576; y++ {
		fmt.Fprintf(&rows, `<row r="%d"><c><v>13512340000</v></c><c r="XFD%[1]d"><v>1</v></c></row>`, y)
	}
	file := rawWorkbook(t, rows.String(), "")
	memtest.Check(t, "last cells", 1<<20, 400, func() {
		if list, err := ReadRecords(file, Options{}); err != nil || len(list.Lines) != 30 {
			t.Errorf("error = %v, want 30 recipients", err)
		}
	})
}

func TestTimeIsLinear(t *testing.T) {
	size := memtest.Size(1<<20) / 8
	parse := func(file []byte) func() {
		return func() {
			_, _ = Read(file, Options{})
			_, _ = ReadRecords(file, Options{})
		}
	}
	for _, element := range []string{"a\n", "a,", "1 ", "13512340000\n", "13512340000,"} {
		memtest.Linear(t, element, size, func(size int) func() {
			return parse([]byte(memtest.Fill(size, "13512340000\n", element, "a")))
		})
	}
	const row = `<row><c><v>13512340000</v></c></row>` // without numbers of rows and cells
	for _, element := range []string{row, "<row/>", `<row r="1048576"><c><v>1</v></c></row>`, `<row hidden="1"><c><v>1E10</v></c></row>`} {
		memtest.Linear(t, element, size, func(size int) func() {
			return parse(rawWorkbook(t, memtest.Fill(size, row, element, ""), ""))
		})
	}
}

func TestTooLargeWorkbookIsNotUnpacked(t *testing.T) {
	var file bytes.Buffer
	archive := zip.NewWriter(&file)
	_, err := archive.CreateRaw(&zip.FileHeader{Name: "xl/workbook.xml", UncompressedSize64: xlsx.MaxUnpacked + 1})
	if err := errors.Join(err, archive.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err := Read(file.Bytes(), Options{}); !hasText(err, "512 MiB") {
		t.Errorf("error = %v, want a refusal", err)
	}
}
