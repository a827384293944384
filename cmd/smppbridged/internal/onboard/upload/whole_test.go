package upload

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"smppbridge/cmd/internal/onboard/export"
)

// readAsCommand returns the texts that smppctl gets from a file.
func readAsCommand(file string) (texts []string) {
	r := must(export.Open(strings.NewReader(file), export.Options{}, func(text string) { texts = append(texts, text) }))
	must(0, r.Read(r.Format()))
	return texts
}

func TestColumnsMarkParts(t *testing.T) {
	long := strings.Repeat("长", 71)
	for _, tt := range []struct {
		name, header, rows, want string // A and B are phones.
		skipped                  int
	}{
		{"in order", "总条数,分段序号", "A,甲,2,1;A,乙,2,2;A,丙,1,1", "丙 甲乙", 0},
		{"interleaved and reversed", "pk_total,PK_NUMBER", "A,乙,2,2;B,丁,2,2;B,丙,2,1;A,甲,2,1", "丙丁 甲乙", 0},
		{"from zero", "Total Parts,Part No.", "A,甲,2,0;A,乙,2,1;B,丙,1,0", "丙 甲乙", 0},
		{"short texts have no numbers", "分片总数,分片号", "A,甲,2,1;B,丙,,;B,丁,0,0;A,乙,2,2", "丁 丙 甲乙", 0},
		{"ids", "total_count,part_id", "A,甲,2,1;A,乙,2,2", "甲乙", 0},
		{"plain headers", "短信总数,短信序号", "A,甲,2,1;A,乙,2,2", "甲乙", 0},
		{"a remark in a header", "总数,子序号（从1开始）", "A,甲,2,1;A,乙,2,2", "甲乙", 0},
		{"fractions", "总条数,分段序号", "A,甲,2.0,1.0;A,乙,2.0,2.0", "甲乙", 0},
		{"one cell", "状态,分段", "A,甲,好,1/2;A,乙,好,2/2;A,丙,好,1/1", "丙 甲乙", 0},
		{"no total", "状态,分段序号", "A,甲,好,1;B,丁,好,1;A,乙,好,2;A,丙,好,1", "丁 丙 甲乙", 0},
		{"no total, from zero", "状态,segment_index", "A,甲,好,0;A,乙,好,1;A,丙,好,0", "丙 甲乙", 0},
		{"no total, 0 for short texts", "状态,分段序号", "A,丙,好,0;A,甲,好,1;A,乙,好,2", "丙 甲乙", 0},
		{"references", "ref,total,seq", "A,甲,7,2,1;A,丙,8,2,1;A,丁,8,2,2;A,乙,7,2,2", "丙丁 甲乙", 0},
		{"spaces between words", "parts,part", "A,see ,3,1;A,you,3,2;A, soon,3,3", "see you soon", 0},
		{"marks in the texts too", "总条数,分段序号", "A,(1/2)甲,2,1;A,(2/2)乙,2,2", "甲乙", 0},
		{"a part is missing", "总条数,分段序号", "A,甲,2,1;A,丙,2,1;A,丁,2,2", "丙丁", 1},
		{"whole text in each row", "总条数,分段序号", "A," + long + ",2,1;A," + long + ",2,2", long, 0},
		{"whole text in one row", "计费条数,分段序号", "A," + long + ",2,1", long, 0},
		{"numbers of rows", "计费条数,序号", "A,甲,2,1;A,乙,2,2;A,丙,2,3", "丙 乙 甲", 0},
		{"numbers of parts", "状态,分段", "A,甲,好,1;B,乙,好,2", "乙 甲", 0},
		{"numbers of parts, to one phone", "状态,分段", "A,甲,好,1;A," + long + ",好,2", "甲 " + long, 0},
		{"places in a list of recipients", "总条数,序号", "A,甲,2,1;B,乙,2,2", "乙 甲", 0},
		{"attempts", "最多次数,重试次数", "A,甲,2,1;A,乙,2,2", "乙 甲", 0},
	} {
		file := "手机号,短信内容," + tt.header + "\n" + strings.NewReplacer("A", "13800138000", "B", "13800138001", ";", "\n").Replace(tt.rows)
		c, err := Read(strings.NewReader(file), export.Options{})
		slices.Sort(c.Texts)
		if got, skipped := strings.Join(c.Texts, " "), c.Summary.Skipped[export.SkipPartRows]; err != nil || got != tt.want || skipped != tt.skipped {
			t.Errorf("%s: error %v, texts %q, %d skipped; want %q and %d", tt.name, err, got, skipped, tt.want, tt.skipped)
		}
	}
	if got := readAsCommand("短信内容,总条数,分段序号\n甲,2,1\n乙,2,2\n"); len(got) != 2 {
		t.Errorf("a command gets %q, want the rows, as in the releases", got)
	}
}

func TestAKeyNumbersNoParts(t *testing.T) {
	file := "pk,短信内容\n"
	for key := range 30 {
		file += fmt.Sprintf("%d,您的订单%d已发货。\n", key+1, key)
	}
	if c := must(Read(strings.NewReader(file), export.Options{})); len(c.Texts) != 30 {
		t.Errorf("texts = %q, want one for each row", c.Texts)
	}
}

func TestSheetsWithTheSameHeaderAreRead(t *testing.T) {
	book := excelize.NewFile() // Its own sheet stays blank.
	for _, sheet := range [][]string{
		{"检验科", "手机号,短信内容", "13800138000,检验报告已出，请到自助机打印。"},
		{"门诊部", "十二月", "手机号,短信内容", "13800138000,请取号"},
		{"住院处", "短信内容,手机号", "请续费,13800138000"},
		{"回复", "手机号,内容,时间", "13800138000,好的,8:00"},
	} {
		must(book.NewSheet(sheet[0]))
		for i, row := range sheet[1:] {
			must(0, book.SetSheetRow(sheet[0], fmt.Sprint("A", i+1), new(strings.Split(row, ","))))
		}
	}
	var file bytes.Buffer
	must(0, book.Write(&file))
	for sheet, want := range map[string]string{
		"":    "[检验报告已出，请到自助机打印。 请取号 请续费] [门诊部 住院处] [回复]",
		"住院处": "[请续费] [] [Sheet1 检验科 门诊部 回复]",
	} {
		c := must(Read(bytes.NewReader(file.Bytes()), export.Options{Sheet: sheet}))
		slices.Sort(c.Texts)
		if got := fmt.Sprint(c.Texts, c.Summary.SameSheets, c.Summary.UnreadSheets()); got != want {
			t.Errorf("sheet %q: texts, further and unread sheets = %s, want %s", sheet, got, want)
		}
	}
	if got := readAsCommand(file.String()); len(got) != 1 {
		t.Errorf("a command gets %q, want one sheet, as in the releases", got)
	}
}

func TestMaskedTextsAreCounted(t *testing.T) {
	c := must(Read(strings.NewReader("验证码****\n尾号****支出5元\n张*您好\n"), export.Options{}))
	if slices.Sort(c.Texts); c.Masked != 2 || fmt.Sprint(c.Texts) != "[尾号****支出5元 张*您好 验证码8888]" {
		t.Errorf("texts = %q, %d masked; want digits only in the code, and 2", c.Texts, c.Masked)
	}
}

func TestAnEvenDrawOfTheLastReleaseStandsForItsFile(t *testing.T) {
	c := Content{Summary: export.Summary{Texts: 11}, Texts: []string{"a", "b", "c"}}
	if c.complete(); !slices.Equal(c.Counts, []int{3, 4, 4}) || c.Unsearched != 8 {
		t.Errorf("content = %+v, want counts with the sum 11, and 8 unsearched texts", c)
	}
}
