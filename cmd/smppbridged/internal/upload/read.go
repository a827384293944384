package upload

import (
	"compress/flate"
	"compress/gzip"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"unicode"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/onboard/export"
	"smppbridge/cmd/internal/xlsx"
	"smppbridge/configs/textfile"
)

const (
	maxKeptBytes = 8 << 20
	maxTextBytes = 2048
	maxUnpacked  = 256 << 20 // the XML of a workbook
	maxValues    = 128 << 20 // the shared texts of a workbook
	maxNames     = 100       // of columns, and of sheets
	// A file is damaged if a larger share of its texts cannot be read.
	maxUnreadablePercent = 10
)

// skipTooLong adds to the reasons of package export.
const skipTooLong = "texts longer than 2,048 bytes"

// Content is the part of a file that is kept.
type Content struct {
	Name    string
	Summary export.Summary
	Texts   []string // drawn from the whole file, in random order
}

// Read reads an export. The same texts always give the same draw.
func Read(in io.Reader, o export.Options) (Content, error) {
	c, err := read(in, o)
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		return c, textfile.Errorf("the file is larger than %d MiB; export a shorter period", adminapi.MaxUploadBytes>>20)
	}
	if bad, ok := errors.AsType[textfile.EncodingError](err); ok {
		return c, textfile.Errorf("line %d is not text in UTF-8, UTF-16 or GBK; export the file again", bad.Line)
	}
	_, corrupt := errors.AsType[flate.CorruptInputError](err)
	if corrupt || errors.Is(err, gzip.ErrChecksum) || errors.Is(err, io.ErrUnexpectedEOF) {
		return c, textfile.Errorf("the file is incomplete or damaged; export it again")
	}
	return c, err
}

func read(in io.Reader, o export.Options) (_ Content, err error) {
	o.RefuseCut = true
	o.MaxUnzipped = adminapi.MaxUploadBytes
	o.Workbook = xlsx.Limits{Unpacked: maxUnpacked, Kept: maxValues}
	d := draw{random: rand.New(rand.NewPCG(1, 1))}
	if d.file, err = export.Open(in, o, d.add); err != nil {
		return Content{}, err
	}
	if export.HasPrefix(d.file.Head, "%PDF-", `{\rtf`, `{"`, `[{`, "{\n", "[\n", "{\r", "[\r") {
		return Content{}, textfile.Errorf("this is PDF, RTF or JSON; export the texts as .xlsx, CSV or plain text")
	}
	format := d.file.Format()
	// A pasted text can have a date or a phone number between commas, like a row of a table.
	if pasted := o.Name == "" && o.Column == ""; pasted && format == "csv" && !d.file.DeclaresTable() {
		format = "text"
	}
	if err := d.file.Read(format); err != nil {
		return Content{}, err
	}
	s := d.file.Summary
	s.Texts = d.seen
	s.Header = s.Header[:min(len(s.Header), maxNames)]
	s.Sheets = s.Sheets[:min(len(s.Sheets), maxNames)]
	return Content{Name: o.Name, Summary: s, Texts: d.texts()}, check(s, d.kept)
}

// check refuses a file whose figures would mislead.
func check(s export.Summary, texts []string) error {
	unreadable := s.Skipped[export.SkipEncoding] + s.Skipped[export.SkipLong] + s.Skipped[skipTooLong]
	wide := s.Skipped[export.SkipWide]
	all := s.Texts + unreadable + wide
	// A bare code is a text too, but a column of numbers is the wrong one.
	hasWords := slices.ContainsFunc(texts, func(text string) bool { return strings.ContainsFunc(text, unicode.IsLetter) })
	switch {
	case 100*unreadable > maxUnreadablePercent*all:
		return textfile.Errorf("%d of %d lines are not SMS texts in UTF-8, UTF-16 or GBK; the file is damaged or has another format", unreadable, all)
	case 100*wide > maxUnreadablePercent*all:
		return textfile.Errorf("%d of %d rows have too many cells; put the texts in quotes, or export them as .xlsx", wide, all)
	case !hasWords && s.Column > 0:
		return textfile.Errorf("column %d has no texts", s.Column)
	case !hasWords:
		return textfile.Errorf("found no texts")
	}
	return nil
}

// A draw chooses texts by reservoir sampling.
type draw struct {
	file   *export.Reader
	random *rand.Rand
	seen   int
	kept   []string
}

func (d *draw) add(text string) {
	switch {
	case d.file.Summary.Texts > adminapi.MaxUploadTexts:
		d.file.Stop(textfile.Errorf("the file has more than %d texts; export a shorter period", adminapi.MaxUploadTexts))
	case len(text) > maxTextBytes:
		d.file.Skip(skipTooLong)
	case strings.ContainsFunc(text, export.IsControl):
		d.file.Skip(export.SkipEncoding)
	default:
		d.offer(text)
	}
}

// offer clones the texts that it keeps, because each shares the memory of its whole row.
func (d *draw) offer(text string) {
	d.seen++
	if len(d.kept) < adminapi.UploadKeptTexts {
		d.kept = append(d.kept, strings.Clone(text))
	} else if i := d.random.IntN(d.seen); i < len(d.kept) {
		d.kept[i] = strings.Clone(text)
	}
}

func (d *draw) texts() []string {
	d.random.Shuffle(len(d.kept), func(i, j int) { d.kept[i], d.kept[j] = d.kept[j], d.kept[i] })
	size := 0
	for i, text := range d.kept {
		if size += len(text); size > maxKeptBytes {
			return d.kept[:i]
		}
	}
	return d.kept
}
