package upload

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/onboard/export"
	"smppbridge/cmd/internal/sheet/xlsx"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs/testdata/memtest"
)

const (
	parcel, code = "包裹已到东门驿站，请及时领取。", "您的验证码是481516，请勿泄露。"
	table        = "三月发送记录\n\n手机;短信内容;科室\n13800138000;" + parcel + ";内科\n13800138001;" + code + ";外科\n合计;2条\n"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func zipped(text string, times int) string {
	var file bytes.Buffer
	w := must(gzip.NewWriterLevel(&file, gzip.BestSpeed))
	for range times {
		must(io.WriteString(w, text))
	}
	must(0, w.Close())
	return file.String()
}

func workbook(sharedTexts, rows string) string {
	var file bytes.Buffer
	w := zip.NewWriter(&file)
	for name, content := range map[string]string{
		"xl/workbook.xml":            `<sheet name="明细" id="a"/>`,
		"xl/_rels/workbook.xml.rels": `<Relationship Id="a" Target="sheet.xml"/>`,
		"xl/sharedStrings.xml":       sharedTexts,
		"xl/sheet.xml":               "<sheetData>" + rows + "</sheetData>",
	} {
		must(io.WriteString(must(w.CreateHeader(&zip.FileHeader{Name: name})), content))
	}
	must(0, w.Close())
	return file.String()
}

func row(text string) string { return `<row><c t="str"><v>` + text + "</v></c></row>" }

func TestFormatsGiveTheSameTexts(t *testing.T) {
	for name, file := range map[string]string{
		"lines":    code + "\r\n\r\n" + parcel,
		"GBK":      must(simplifiedchinese.GBK.NewEncoder().String(table)),
		"UTF-16":   must(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(strings.ReplaceAll(table, ";", "\t"))),
		"gzip":     zipped(table, 1),
		"zeros":    strings.Repeat("\x00", export.HeadSize+1) + table,
		"workbook": workbook("", row("内容")+row(code)+row(parcel)),
	} {
		c, err := Read(strings.NewReader(file), export.Options{})
		if slices.Sort(c.Texts); err != nil || c.Summary.Texts != 2 || !slices.Equal(c.Texts, []string{parcel, code}) {
			t.Errorf("%s: content = %+v, error = %v; want the two texts", name, c, err)
		}
	}
}

func TestWholeLastRowNeedsNoLineEnd(t *testing.T) {
	for _, cell := range []string{code, `"a, b"`, `a 5" disk`, `"Dune" is due`, "\xc4\xfa\xb5\xc4"} {
		if c, err := Read(strings.NewReader("id,text\n1,a\n2,"+cell), export.Options{}); err != nil || len(c.Texts) != 2 {
			t.Errorf("%q: texts = %q, error = %v; want two texts", cell, c.Texts, err)
		}
	}
}

func TestBareCodesCount(t *testing.T) {
	if c := must(Read(strings.NewReader(parcel+"\n481516"), export.Options{})); len(c.Texts) != 2 {
		t.Errorf("texts = %q, want both", c.Texts)
	}
}

func TestRefusalsNameTheCauseInBothLanguages(t *testing.T) {
	book := workbook("", row(code))
	var huge bytes.Buffer
	archive := zip.NewWriter(&huge)
	must(archive.CreateRaw(&zip.FileHeader{Name: "xl/workbook.xml", UncompressedSize64: maxUnpacked + 1}))
	must(0, archive.Close())
	var withoutIndex bytes.Buffer
	archive = zip.NewWriter(&withoutIndex)
	must(archive.Create("xl/worksheets/sheet1.xml"))
	must(0, archive.Close())
	for _, tt := range []struct{ file, column, want string }{
		{"\n", "", "found no texts"},
		{table, "1", "column 1 has no texts"},
		{table, "正文", `no column "正文"`},
		{"id,text\n1,\"" + code + "\n2,b\n", "", "line 2: a quoted cell"},
		{"text,id\n" + code + ",1\na, b,2\n", "", "1 of 2 rows have too many cells"},
		{code + "\nIHDR\x01\x02\n", "", "1 of 2 lines"},
		{code + "\n\xff\xff\n", "", "1 of 2 lines"},
		{code + "\n" + strings.Repeat("a", maxTextBytes+1), "", "1 of 2 lines"},
		{"\xff\xfea\x00\n\x00b", "", "line 2 has a broken character"},
		{"id,text\n" + strings.Repeat("1,\""+strings.Repeat("a", 200_000)+"\n\",", 3), "", "line 2: a quoted cell"},
		{"id,text\n1,a\n2,\"" + code, "", "line 3 ends inside a quoted cell"},
		{"id,text\n1,a\n2,您的验证\xe7\xa0", "", "line 3 has a broken character"},
		{"id,text\n1,a\n2,\xc4\xfa\xb5\xc4\xd1", "", "line 3 has a broken character"},
		{"%PDF-1.4\n1 0 obj\n", "", "PDF"},
		{"<html><table>", "", "HTML"},
		{"\xD0\xCF\x11\xE0", "", ".xls file"},
		{"2026-03-01 08:00:00 Log begins\n", "", "smppctl template draft"},
		{"\xd4\xc3\xb2\xa1", "", "smppctl template draft"},
		{zipped(table, 1)[:30], "", "incomplete"},
		{zipped(table, 1) + "trailing bytes", "", "damaged"},
		{strings.ReplaceAll(book, "xl/sheet.xml", "xl/other.xml"), "", `lacks the content of sheet "明细"`},
		{withoutIndex.String(), "", "damaged"},
		{book[:len(book)/2], "", "damaged"},
		{strings.Replace(book, "481516", "481517", 1), "", "damaged"},
		{huge.String(), "", "larger than 256 MiB"},
		{strings.Repeat("a\n", adminapi.MaxUploadTexts+1), "", "more than 500000 texts"},
		{zipped(strings.Repeat("a", 1<<20), 129), "", "larger than 128 MiB"},
	} {
		_, err := Read(strings.NewReader(tt.file), export.Options{Column: tt.column})
		if err == nil || !strings.Contains(err.Error(), tt.want) || strings.Contains(err.Error(), "--") {
			t.Errorf("%.40q: error = %v, want %q and no flag", tt.file, err, tt.want)
		} else if chinese := wording.Languages()["zh"].Explain(err); strings.Contains(chinese, "技术详情") {
			t.Errorf("%.40q: error = %s, want only Chinese", tt.file, chinese)
		}
	}
}

func TestTextsAreDrawnFromTheWholeFile(t *testing.T) {
	for _, tt := range []struct{ texts, size, kept int }{
		{adminapi.MaxUploadTexts, 1, adminapi.UploadKeptTexts},
		{6000, maxTextBytes, maxKeptBytes / maxTextBytes},
		{40_000, maxTextBytes, maxKeptBytes / maxTextBytes},
	} {
		half := func(letter string) string {
			return strings.Repeat(fmt.Sprintln(strings.Repeat(letter, tt.size)), tt.texts/2)
		}
		c := must(Read(strings.NewReader(half("a")+half("b")), export.Options{}))
		late := strings.Count(strings.Join(c.Texts[:1000], ""), "b") / tt.size
		if c.Summary.Texts != tt.texts || len(c.Texts) != tt.kept || late < 450 || late > 550 {
			t.Errorf("%+v: kept %d of %d; %d of the first 1,000 are from the second half", tt, len(c.Texts), c.Summary.Texts, late)
		}
		sum := 0
		for _, n := range c.Counts {
			sum += n
		}
		if sum != tt.texts || tt.texts*tt.size > maxHeldBytes && c.Unsearched < tt.texts-maxHeldBytes/tt.size {
			t.Errorf("%+v: the texts stand for %d, and %d are unsearched", tt, sum, c.Unsearched)
		}
	}
}

func TestUploadMemory(t *testing.T) {
	const size = 8 << 20
	for name, file := range map[string]string{
		"empty cells": memtest.Fill(size, "text,id\n", "a"+strings.Repeat(",", 10_000)+"\n", ""),
		"nested tags": workbook("", strings.Repeat(strings.Repeat("<a>", 1000)+" ", size/3000)),
		"attributes":  workbook(memtest.Fill(size, "<a", ` a=""`, "/>"), ""),
	} {
		memtest.Check(t, name, size, 8, func() { _, _ = Read(strings.NewReader(file), export.Options{}) })
	}
}

func TestSharedTextsAreLimited(t *testing.T) {
	file := []byte(workbook(strings.Repeat("<si><t>"+code+"</t></si>", 20_000), ""))
	if _, err := xlsx.OpenWithin(file, xlsx.Limits{Kept: 1 << 20}); err == nil || !strings.Contains(err.Error(), "more than 1 MiB") {
		t.Errorf("error = %v, want the limit", err)
	}
}

func TestPastedTextsStayWhole(t *testing.T) {
	const alert, courier = "PROBLEM|db01|2026-03-01 10:00|disk is full", "请联系快递员,13800138000"
	for _, tt := range []struct{ line, name, column, want string }{
		{alert, "", "", alert},
		{courier, "", "", courier},
		{courier, "a.txt", "", "请联系快递员"},
		{courier, "", "1", "请联系快递员"},
		{"13800138000\t" + code, "", "", code},
	} {
		c := must(Read(strings.NewReader(strings.Repeat(tt.line+"\n", 3)), export.Options{Name: tt.name, Column: tt.column}))
		if c.Texts[0] != tt.want {
			t.Errorf("%+v: text = %q", tt, c.Texts[0])
		}
	}
}
