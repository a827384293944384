package upload

import (
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"unicode"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/onboard/export"
	"smppbridge/cmd/internal/onboard/infer"
	"smppbridge/cmd/internal/sheet/xlsx"
	"smppbridge/configs/i18n"
)

const (
	maxKeptBytes = 8 << 20
	maxHeldBytes = 64 << 20 // the texts among which the kinds are sought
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
	Texts   []string // some of each kind in the file, in random order
	// Counts has the number of the file's texts that each text stands for. It is nil if all texts
	// are kept, and in the file of release 0.8.0, which has drawn them evenly.
	Counts []int
	Masked int // number of texts in which asterisks hide a value
	// Unsearched is the number of texts among which a rare kind can have been missed.
	Unsearched int
}

// complete fills in what the file of release 0.8.0 lacks.
func (c *Content) complete() {
	total, kept := c.Summary.Texts, len(c.Texts)
	if c.Counts != nil || kept == total {
		return
	}
	c.Unsearched = total - kept
	for i := range kept {
		c.Counts = append(c.Counts, (total+i)/kept)
	}
}

// Read reads an export. The same texts always give the same draw.
func Read(in io.Reader, o export.Options) (Content, error) {
	c, err := read(in, o)
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		return c, i18n.Errorf("the file is larger than %d MiB; export a shorter period", adminapi.MaxUploadBytes>>20)
	}
	return c, export.ExplainDamage(err)
}

func read(in io.Reader, o export.Options) (_ Content, err error) {
	o.RefuseCut, o.Whole = true, true
	o.MaxUnzipped = adminapi.MaxUploadBytes
	o.Workbook = xlsx.Limits{Unpacked: maxUnpacked, Kept: maxValues}
	d := draw{random: rand.New(rand.NewPCG(1, 1)), chance: 1}
	if d.file, err = export.Open(in, o, d.add); err != nil {
		return Content{}, err
	}
	if export.HasPrefix(d.file.Head, "%PDF-", `{\rtf`, `{"`, `[{`, "{\n", "[\n", "{\r", "[\r") {
		return Content{}, i18n.Errorf("this is PDF, RTF or JSON; export the texts as .xlsx, CSV or plain text")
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
	s.SameSheets = s.SameSheets[:min(len(s.SameSheets), maxNames)]
	s.BlankSheets = s.BlankSheets[:min(len(s.BlankSheets), maxNames)]
	if err := check(s, d.held); err != nil {
		return Content{}, err
	}
	d.shuffle()
	sample, err := infer.NewSample(d.held, d.seen, adminapi.UploadKeptTexts, maxKeptBytes)
	return Content{Name: o.Name, Summary: s, Texts: sample.Texts, Counts: sample.Counts,
		Masked: d.masked, Unsearched: sample.Unsearched + d.seen - len(d.held)}, err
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
		return i18n.Errorf("%d of %d lines are not SMS texts in UTF-8, UTF-16 or GBK; the file is damaged or has another format", unreadable, all)
	case 100*wide > maxUnreadablePercent*all:
		return i18n.Errorf("%d of %d rows have too many cells; put the texts in quotes, or export them as .xlsx", wide, all)
	case !hasWords && s.Column > 0:
		return i18n.Errorf("column %d has no texts", s.Column)
	case !hasWords:
		return i18n.Errorf("found no texts")
	}
	return nil
}

// A draw holds the texts of a file. If they exceed maxHeldBytes, it holds a random part.
type draw struct {
	file         *export.Reader
	random       *rand.Rand
	seen, masked int
	held         []string
	size         int     // of held, in bytes
	chance       float64 // of a text to be held
}

func (d *draw) add(text string) {
	switch {
	case d.file.Summary.Texts > adminapi.MaxUploadTexts:
		d.file.Stop(i18n.Errorf("the file has more than %d texts; export a shorter period", adminapi.MaxUploadTexts))
	case len(text) > maxTextBytes:
		d.file.Skip(skipTooLong)
	case strings.ContainsFunc(text, export.IsControl):
		d.file.Skip(export.SkipEncoding)
	default:
		d.offer(text)
	}
}

func (d *draw) offer(text string) {
	d.seen++
	if infer.IsMasked(text) {
		d.masked++
		text = infer.UnmaskCode(text)
	}
	if d.random.Float64() >= d.chance {
		return
	}
	if d.file.Binary == "" { // The text shares the memory of its whole row.
		text = strings.Clone(text)
	}
	d.held, d.size = append(d.held, text), d.size+len(text)
	if d.size > maxHeldBytes {
		d.thinOut()
	}
}

// thinOut drops a random tenth of the texts, and lowers the chance of later ones to match.
func (d *draw) thinOut() {
	const stays = 0.9
	d.chance *= stays
	d.held = slices.DeleteFunc(d.held, func(text string) bool {
		if d.random.Float64() < stays {
			return false
		}
		d.size -= len(text)
		return true
	})
}

func (d *draw) shuffle() {
	d.random.Shuffle(len(d.held), func(i, j int) { d.held[i], d.held[j] = d.held[j], d.held[i] })
}
