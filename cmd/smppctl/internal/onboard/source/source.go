package source

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"smppbridge/cmd/smppctl/internal/xlsx"
	"smppbridge/configs/textfile"
)

// headSize is the number of bytes that are read to detect the format and the encoding. It is
// also the maximum line length.
const headSize = 256 << 10

const formatNames = "kannel, bearerbox, smsbox, jasmin, pcap, text, csv or xlsx"

// Options control how a file is read. With the zero value, the format, column, sheet and
// alphabet are detected automatically.
type Options struct {
	Format   string // one of the names in formatNames
	Column   string // name or number of the column that has the texts
	Sheet    string // name of the sheet of an .xlsx file
	Null     bool   // texts end with a NUL byte instead of a line break
	Alphabet string // alphabet of data_coding 0 in a packet capture (see alphabetNames)

	// Damaged is an optional callback for plain text files. It receives each line that cannot
	// be decoded. Without the callback, such lines are skipped.
	Damaged func(line int, raw string)

	namedCSV bool // the file name ends with .csv or .tsv
}

// A FlagSet defines command-line flags. The result of cobra's Command.Flags implements it.
type FlagSet interface {
	StringVar(p *string, name, value, usage string)
	BoolVar(p *bool, name string, value bool, usage string)
}

// AddFlags defines the flags that set the options. The flag --from sets Format.
func (o *Options) AddFlags(flags FlagSet) {
	flags.StringVar(&o.Format, "from", "", "format of the file: "+formatNames+" (default: detected)")
	flags.StringVar(&o.Column, "column", "", "name or number of the column that has the texts (default: detected)")
	flags.StringVar(&o.Sheet, "sheet", "", "sheet of an .xlsx file that has the texts (default: detected)")
	flags.StringVar(&o.Alphabet, "alphabet", "", "alphabet of data_coding 0 in a capture: "+alphabetNames+" (default: detected)")
	flags.BoolVar(&o.Null, "null", false, "each text ends with NUL and may contain line breaks")
}

// ReadFile is like [Read], but opens the named file. The name "-" means stdin. Errors include
// the file name.
func ReadFile(name string, stdin io.Reader, o Options, each func(text string)) (Summary, error) {
	in := stdin
	if name != "-" {
		file, err := os.Open(name)
		if err != nil {
			return Summary{}, err
		}
		defer file.Close()
		in = file
	}
	ext := filepath.Ext(strings.TrimSuffix(strings.ToLower(name), ".gz"))
	o.namedCSV = ext == ".csv" || ext == ".tsv"
	s, err := Read(in, o, each)
	if err != nil {
		return s, fmt.Errorf("%s: %w", name, err)
	}
	return s, nil
}

// A reader holds the state of one call of Read.
type reader struct {
	opts    Options
	each    func(text string)
	summary Summary

	in   *bufio.Reader
	head string // the first bytes of the input
	err  error  // the first read error

	lineEnd byte
	line    int  // number of the last line that was read
	utf16   bool // the input is converted from UTF-16
	gbk     bool // the input begins with GB18030 text

	parts     map[partKey]map[uint8]string // received parts of incomplete messages
	partBytes int                          // estimated memory use of the stored parts

	row     int            // number of rows or plain lines that were read
	partial []*partialText // long messages of which some rows were read
}

// Read extracts the SMS texts from the input, and passes each to the callback. Blank texts are
// omitted.
func Read(in io.Reader, o Options, each func(text string)) (Summary, error) {
	r := &reader{opts: o, each: each, summary: Summary{Skipped: map[string]int{}}, parts: map[partKey]map[uint8]string{}}
	if _, known := alphabets[o.Alphabet]; !known && o.Alphabet != "" {
		return r.summary, textfile.Errorf("unknown --alphabet %q; use %s", o.Alphabet, alphabetNames)
	}
	if err := r.open(in); err != nil {
		return r.summary, err
	}
	err := r.read()
	r.dropParts()
	r.dropRows(func(*partialText) bool { return true })
	return r.summary, cmp.Or(r.err, err)
}

// open sets the input and decompresses it if necessary.
func (r *reader) open(in io.Reader) error {
	r.setInput(in)
	if hasPrefix(r.head, "\x1f\x8b") {
		unzipped, err := gzip.NewReader(r.in)
		if err != nil {
			return textfile.Errorf("read as gzip: %w", err)
		}
		r.setInput(unzipped)
	}
	const tarMagicOffset = 257
	if hasPrefix(r.head, "\xfd7zXZ", "\x28\xb5\x2f\xfd", "BZh91AY", "7z\xbc\xaf", "Rar!\x1a") ||
		hasPrefix(r.head[min(len(r.head), tarMagicOffset):], "ustar\x00", "ustar  \x00") {
		return textfile.Errorf("this kind of archive is not supported; unpack it first")
	}
	return r.err
}

func (r *reader) setInput(in io.Reader) {
	r.in = bufio.NewReaderSize(in, headSize)
	head, err := r.in.Peek(headSize)
	r.head = string(head)
	if err == io.EOF {
		// The whole input is already in r.head, so read from there. Reading a terminal again
		// after EOF would block.
		r.in.Reset(strings.NewReader(r.head))
	} else {
		r.err = cmp.Or(r.err, err)
	}
}

func (r *reader) read() error {
	format := cmp.Or(strings.ToLower(r.opts.Format), binaryFormat(r.head))
	switch format {
	case "pcap", "pcapng":
		return r.readCapture()
	case "xlsx":
		return r.readWorkbook()
	}
	if actual := binaryFormat(r.head); actual != "" {
		if err := xlsx.CheckFileType([]byte(r.head)); err != nil {
			return err
		}
		return textfile.Errorf("the file's format is %s, not %s; omit --from", actual, format)
	}
	r.prepareLines()
	if format == "" {
		format = r.textFormat()
	}
	switch format {
	case "kannel", "bearerbox", "smsbox":
		r.readKannel(format)
	case "jasmin":
		r.readJasmin()
	case "text", "txt":
		r.readPlain()
	case "csv", "tsv":
		return r.readCSV()
	default:
		return textfile.Errorf("unknown --from %q; use %s", format, formatNames)
	}
	return nil
}

// binaryFormat recognizes a file by its magic number. It returns "" for a text file.
func binaryFormat(head string) string {
	switch {
	case hasPrefix(head, "\xa1\xb2\xc3\xd4", "\xd4\xc3\xb2\xa1", "\xa1\xb2\x3c\x4d", "\x4d\x3c\xb2\xa1"), isPcapng(head):
		return "pcap"
	case xlsx.IsWorkbook([]byte(head)):
		return "xlsx"
	}
	return ""
}

func (r *reader) textFormat() string {
	switch {
	case r.opts.Null:
		return "text"
	case r.opts.Column != "":
		return "csv"
	case kannelLine.MatchString(r.head):
		return "kannel"
	case jasminLine.MatchString(r.head):
		return "jasmin"
	}
	if _, certain := r.findDelimiter(); certain || r.opts.namedCSV {
		return "csv"
	}
	return "text"
}

func (r *reader) emit(text string) {
	if isBlank(text) {
		r.skip(skipEmpty)
		return
	}
	r.summary.Texts++
	r.each(text)
}

func (r *reader) skip(reason string) { r.summary.Skipped[reason]++ }

func isBlank(s string) bool { return strings.TrimSpace(s) == "" }

func hasPrefix(s string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(s, p) })
}
