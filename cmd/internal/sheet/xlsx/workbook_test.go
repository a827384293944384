package xlsx

import (
	"archive/zip"
	"bytes"
	"io"
	"testing"
)

// firstCell packs the parts into a workbook, and returns the first cell of its first sheet.
func firstCell(t *testing.T, parts map[string]string) Cell {
	t.Helper()
	var file bytes.Buffer
	archive := zip.NewWriter(&file)
	for name, content := range parts {
		part, err := archive.Create(name)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := io.WriteString(part, content); err != nil {
			t.Fatal(err)
		}
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	book, err := Open(file.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	for row, err := range book.Sheets[0].Rows() {
		if err != nil {
			t.Fatal(err)
		}
		return row.Cells[0]
	}
	t.Fatal("the sheet has no row")
	return Cell{}
}

func TestDatesFollowTheDateSystem(t *testing.T) {
	const (
		styles = `<styleSheet>
			<numFmts><numFmt numFmtId="176" formatCode="yyyy.mm.dd"/></numFmts>
			<cellXfs><xf numFmtId="14"/><xf numFmtId="176"/></cellXfs>
		</styleSheet>`
		links = `<Relationships><Relationship Id="r1" Target="sheet.xml"/></Relationships>`
	)
	for _, tt := range []struct{ name, date1904, cell, want string }{
		{"1900, built-in format", "0", `<c s="0"><v>45000</v></c>`, "2023/3/15"},
		{"1900, custom format", "0", `<c s="1"><v>45000</v></c>`, "2023.03.15"},
		{"1904, built-in format", "1", `<c s="0"><v>45000</v></c>`, "2027/3/16"},
		{"1904, custom format", "1", `<c s="1"><v>45000</v></c>`, "2027.03.16"},
		{"1904, date stored as text", "1", `<c s="1" t="d"><v>2027-03-16</v></c>`, "2027.03.16"},
	} {
		cell := firstCell(t, map[string]string{
			"xl/workbook.xml":            `<workbook><workbookPr date1904="` + tt.date1904 + `"/><sheet id="r1"/></workbook>`,
			"xl/_rels/workbook.xml.rels": links,
			"xl/styles.xml":              styles,
			"xl/sheet.xml":               `<worksheet><sheetData><row>` + tt.cell + `</row></sheetData></worksheet>`,
		})
		if got, err := cell.Shown(); got != tt.want || err != nil {
			t.Errorf("%s: shown as %q, %v; want %q", tt.name, got, err, tt.want)
		}
	}
}
