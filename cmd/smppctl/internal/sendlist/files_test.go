package sendlist

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"
)

// saveBook writes a.xlsx. Each sheet has the numbers, with its position in place of their third digit, and its name as the text.
func (o *office) saveBook(sheets []string, phones ...string) {
	lines := map[string][]bill{}
	for position, sheet := range sheets {
		for _, phone := range phones {
			lines[sheet] = append(lines[sheet], bill{fmt.Sprint(phone[:2], position, phone[3:]), sheet})
		}
	}
	o.saveSheets(lines)
}

func (o *office) saveSheets(lines map[string][]bill) {
	book := excelize.NewFile()
	for _, sheet := range slices.Sorted(maps.Keys(lines)) {
		_, err := book.NewSheet(sheet)
		check(o.T, "error of NewSheet", err, nil)
		for i, b := range append([]bill{{"phone", "text"}}, lines[sheet]...) {
			check(o.T, "error of SetSheetRow", book.SetSheetRow(sheet, fmt.Sprint("A", i+1), &[]string{b.Phone, b.Content}), nil)
		}
	}
	content, err := book.WriteToBuffer()
	check(o.T, "error of WriteToBuffer", err, nil)
	o.save("a.xlsx", content.String())
}

// failuresBySheet returns the name of each file of failures, and the sheet of its lines.
func (o *office) failuresBySheet() (files []string) {
	paths, _ := filepath.Glob(o.dir + "*.failed.csv")
	for _, path := range paths {
		name := filepath.Base(path)
		_, rows, _ := strings.Cut(o.read(name), "\n")
		files = append(files, name+":"+strings.Split(rows, ",")[1])
	}
	return files
}

func TestFirstSheetOfEachRoundHasThePlainNames(t *testing.T) {
	o := newOffice(t, 0)
	o.saveBook([]string{"S", "T"}, "13800138000", "1?800138001")
	for _, step := range []struct{ round, sheet, want string }{
		{"01", "S", "[a.failed.csv:S]"},
		{"01", "T", "[a.failed.csv:S a@T.failed.csv:T]"},
		{"01", "S", "[a.failed.csv:S a@T.failed.csv:T]"},
		{"02", "T", "[a.failed.csv:T]"},
		{"02", "S", "[a.failed.csv:T a@S.failed.csv:S]"},
	} {
		o.last = flags{round: step.round, sheet: step.sheet}
		o.mailing = mailing{}
		o.sendFile("a.xlsx")
		check(t, fmt.Sprint("files after ", step), fmt.Sprint(o.failuresBySheet()), step.want)
	}
}

func TestSheetThatHasSentNothingKeepsItsFailures(t *testing.T) {
	o := newOffice(t, 0)
	o.saveBook([]string{"S", "T"}, "13800138000")
	o.last.sheet = "S"
	opts := o.options("a.xlsx")
	opts.Text = "${text}${3}" // That column is empty.
	l, err := Open(t.Context(), []byte(o.read("a.xlsx")), opts)
	check(t, "error of Open", err, nil)
	o.send(l)
	o.last.sheet = "T"
	check(t, "the second sheet", o.sendFile("a.xlsx"), "1 0 0")
	check(t, "files", fmt.Sprint(o.failuresBySheet()), "[a.failed.csv:S]")
}

func TestCancelTakesOneSheet(t *testing.T) {
	o := newOffice(t, 0)
	o.schedule()
	o.saveBook([]string{"S", "T"}, "13800138000")
	for _, o.last.sheet = range []string{"S", "T"} {
		o.sendFile("a.xlsx")
	}
	for _, o.last.sheet = range []string{"", "U"} {
		wantParts(t, o.cancelList("a.xlsx"), `the sheets ["S" "T"]`)
	}
	o.last.sheet = "T"
	o.cancelList("a.xlsx")
	check(t, "cancelled", fmt.Sprint(o.cancelled), "[{13100138000 T}]")

	newFields := regexp.MustCompile(`(?m)^.*"terms".*\n|,"(id|sheet)":"\w*"`) // 0.27.0 stored none of them.
	o.save("a.progress", newFields.ReplaceAllString(o.read("a.progress"), ""))
	wantParts(t, o.cancelList("a.xlsx"), "1 of its 2", "1 cancelled")
}

// The first sheet has the numbers 0 and 1, with the text "notice". The second sheet's first line is number 1.
func TestSecondSheetMayShareANumber(t *testing.T) {
	for name, tt := range map[string]struct {
		wait  time.Duration
		texts []string
		want  string // the counts and the first line's reason, or a part of the refusal
	}{
		"the same text":      {time.Hour, []string{"notice", "notice"}, "1 1 0 <nil>"},
		"another text":       {time.Hour, []string{"staff", "staff"}, "1 0 1 " + errTwoLines.Error()},
		"nobody else":        {time.Hour, []string{"notice"}, "already has 1"},
		"the next day's":     {24 * time.Hour, []string{"notice", "notice"}, "already has 1"},
		"next month's bills": {30 * 24 * time.Hour, []string{"bill", "bill"}, "have changed"},
	} {
		o := newOffice(t, 0)
		sheets := map[string][]bill{"S": {{"13800138000", "notice"}, {"13800138001", "notice"}}}
		for i, text := range tt.texts {
			sheets["T"] = append(sheets["T"], bill{fmt.Sprint(13800138001 + i), text})
		}
		o.saveSheets(sheets)
		o.last.sheet = "S"
		o.sendFile("a.xlsx")
		o.now = o.now.Add(tt.wait)
		o.last.sheet = "T"
		l, err := o.open("a.xlsx")
		got := fmt.Sprint(err)
		if err == nil {
			o.answers = len(l.lines)
			o.send(l)
			got = fmt.Sprint(countsOf(l), " ", cmp.Or(l.Doubt(), l.lines[0].reason))
		}
		wantParts(t, name+": "+got, tt.want)
	}
}

func TestNamesOfAListsFiles(t *testing.T) {
	o := newOffice(t, 0)
	o.save("b@c.progress", "")
	for _, tt := range []struct{ file, sheet, want string }{
		{"a.xlsx", "", "a.failed.csv a.progress"},
		{"a.xlsx", "first", "a.failed.csv a.progress"},
		{"a.xlsx", "x/y@z", "a@x_y_z.failed.csv a.progress"},
		{"a@x_y_z.failed.csv", "x/y@z", "a@x_y_z.failed.csv a.progress"},
		{"b@c.failed.csv", "", "b@c.failed.csv b@c.progress"},
	} {
		l := &List{opts: Options{File: o.dir + tt.file, Sheet: tt.sheet}, progress: &progress{plainSheets: map[string]string{"": "first"}}}
		got := strings.ReplaceAll(l.outputPath(failedSuffix)+" "+l.progressPath(), o.dir, "")
		check(t, fmt.Sprint(tt), got, tt.want)
	}
}

// The account's dry_run decides which progress file is the list's.
func TestListIsNotSentWithoutItsAccount(t *testing.T) {
	o := newOffice(t, 0)
	o.exportAll(1, "offer")
	opts := o.options("a.csv")
	opts.Account = "unreported"
	_, err := Open(t.Context(), []byte(o.read("a.csv")), opts)
	check(t, "Open fails", err != nil, true)
}
