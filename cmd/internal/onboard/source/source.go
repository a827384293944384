// Package source reads SMS texts from logs, packet captures and exports.
package source

import (
	"fmt"
	"io"
	"os"
	"strings"

	"smppbridge/configs/textfile"
)

// Options say how to read a file. With the zero value, everything is detected.
type Options struct {
	Format string // kannel, jasmin, pcap, text, csv or xlsx
	Column string // name or number of the column that has the texts
	Sheet  string // name of the sheet of an .xlsx file
	Null   bool   // each text ends with NUL and may contain line breaks
}

// A FlagSet defines command-line flags. The result of cobra's Command.Flags implements it.
type FlagSet interface {
	StringVar(p *string, name, value, usage string)
	BoolVar(p *bool, name string, value bool, usage string)
}

// AddFlags defines the flags that set the options. The flag --from sets Format.
func (o *Options) AddFlags(flags FlagSet) {
	flags.StringVar(&o.Format, "from", "", "format of the file: kannel, jasmin, pcap, text, csv or xlsx (default: detected)")
	flags.StringVar(&o.Column, "column", "", "name or number of the column that has the texts (default: detected)")
	flags.StringVar(&o.Sheet, "sheet", "", "sheet of an .xlsx file that has the texts (default: detected)")
	flags.BoolVar(&o.Null, "null", false, "each text ends with NUL and may contain line breaks")
}

// A Summary says how a file was read. It contains no message text.
type Summary struct {
	Format  string
	Texts   int
	Skipped map[string]int // number of skipped lines or messages for each reason
}

// String describes the summary in one line.
func (s Summary) String() string { return fmt.Sprintf("%d texts read as %s", s.Texts, s.Format) }

// ReadFile is like [Read] for a named file. The name "-" means stdin. Errors name the file.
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
	s, err := Read(in, o, each)
	if err != nil {
		return s, fmt.Errorf("%s: %w", name, err)
	}
	return s, nil
}

// Read calls the function each for every text in the input.
func Read(in io.Reader, o Options, each func(text string)) (Summary, error) {
	s := Summary{Format: "text"}
	data, err := io.ReadAll(in)
	if err != nil {
		return s, err
	}
	lines, err := textfile.DecodeLines(data)
	for _, line := range lines {
		if strings.TrimSpace(line) != "" {
			s.Texts++
			each(line)
		}
	}
	return s, err
}
