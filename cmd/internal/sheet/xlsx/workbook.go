// Package xlsx reads the cells of an .xlsx workbook, both as stored and as Excel displays them
// with Chinese regional settings. Time and memory are in proportion to the unpacked file. Nothing
// is written to disk, and errors contain no cell's value.
//
//	workbook.go  Open reads the list of sheets, the shared texts and the formats
//	part.go      streams the XML of a part, within limits
//	file_type.go recognises the files of spreadsheets, also those that it cannot read
//	formula.go   recognises formulas that no spreadsheet has computed
//	sheet.go     reads the rows of a sheet
//	merged.go    repeats the value of a merged cell
//	format.go    parses a number format, and chooses its section
//	number.go    displays numbers
//	date.go      displays dates and times
package xlsx

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/xml"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"smppbridge/configs/i18n"
)

// A Workbook is an open .xlsx file.
type Workbook struct {
	Sheets []*Sheet // at least one
	// MissingSheets names the sheets whose content the archive lacks, and which thus have no rows.
	// This need not be damage: some programs leave a sheet's name behind when they remove it.
	MissingSheets []string

	limits      Limits
	kept        int                  // estimated memory of all but the cells
	parts       map[string]*zip.File // the parts that are not read yet, by lower-case path
	texts       []string             // the shared texts
	formats     []*format            // by the index of a cell's style
	date1904    bool
	recalculate bool // the file asks the spreadsheet to compute all formulas
	unpacked    int  // bytes read so far
	used        cost // sum over all sheets
}

// Open reads everything but the sheets' cells.
func Open(data []byte) (*Workbook, error) { return OpenWithin(data, Limits{}) }

// OpenWithin is like Open, with lower limits.
func OpenWithin(data []byte, limits Limits) (*Workbook, error) {
	if err := CheckFileType(data); err != nil {
		return nil, err
	}
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, i18n.Errorf("read as .xlsx: %w", errDamaged)
	}
	w := &Workbook{limits: limits, parts: map[string]*zip.File{}}
	for _, f := range archive.File {
		w.parts[partName("", f.Name)] = f
	}
	if err := w.checkArchiveType(); err != nil {
		return nil, err
	}
	if err := w.readIndex(); err != nil {
		return nil, i18n.Errorf("read as .xlsx: %w", err)
	}
	lacksIndex := len(w.Sheets) == 0 && w.parts["xl/worksheets/sheet1.xml"] != nil
	if lacksIndex {
		return nil, i18n.Errorf("read as .xlsx: %w", errDamaged)
	}
	if len(w.Sheets) == 0 {
		return nil, i18n.Errorf("this ZIP archive is not an .xlsx file; unpack it first")
	}
	for _, s := range w.Sheets {
		if w.lacks(s) {
			w.MissingSheets = append(w.MissingSheets, s.Name)
		}
	}
	return w, nil
}

// lacks reports whether the archive has no content for a sheet that should have cells.
func (w *Workbook) lacks(s *Sheet) bool {
	isChart := strings.Contains(s.path, "chartsheets/")
	isMacroModule := s.Hidden && s.path == ""
	if isChart || isMacroModule {
		return false
	}
	part := w.parts[s.path]
	return part == nil || part.UncompressedSize64 == 0
}

// CheckComplete returns an error if a sheet is missing. Call it if the other sheets have no data.
func (w *Workbook) CheckComplete() error {
	if len(w.MissingSheets) > 0 {
		return missingSheetError(w.MissingSheets[0])
	}
	return nil
}

func missingSheetError(name string) error {
	return i18n.Errorf("the file is damaged, and lacks the content of sheet %q; copy or export it again", name)
}

// Sheet returns the sheet with this name.
func (w *Workbook) Sheet(name string) (*Sheet, error) {
	if slices.Contains(w.MissingSheets, name) {
		return nil, missingSheetError(name)
	}
	var names []string
	for _, s := range w.Sheets {
		if s.Name == name {
			return s, nil
		}
		names = append(names, s.Name)
	}
	return nil, i18n.Errorf("there is no sheet %q; the sheets are %q", name, names)
}

func (w *Workbook) readIndex() error {
	root, err := w.readLinks("")
	if err != nil {
		return err
	}
	main := cmp.Or(root["/officeDocument"], "xl/workbook.xml")
	links, err := w.readLinks(main)
	if err != nil {
		return err
	}
	return cmp.Or(
		w.eachTag(main, func(_ *decoder, tag xml.StartElement) error {
			switch tag.Name.Local {
			case "workbookPr":
				w.date1904 = w.date1904 || isTrue(attr(tag, "date1904"))
			case "calcPr":
				w.recalculate = isTrue(attr(tag, "fullCalcOnLoad"))
			case "sheet":
				hidden := cmp.Or(attr(tag, "state"), "visible") != "visible"
				w.Sheets = append(w.Sheets, &Sheet{Name: attr(tag, "name"), Hidden: hidden, book: w, path: links[attr(tag, "id")]})
			}
			return nil
		}),
		w.eachTag(cmp.Or(links["/sharedStrings"], "xl/sharedstrings.xml"), func(d *decoder, tag xml.StartElement) error {
			if tag.Name.Local != "si" {
				return nil
			}
			text, _, err := readText(d)
			w.texts = append(w.texts, text)
			w.kept += len(text)
			return err
		}),
		w.readFormats(cmp.Or(links["/styles"], "xl/styles.xml")))
}

// readLinks returns the paths that a part refers to. Each has two keys: its id, and the end of
// its type, such as "/styles".
func (w *Workbook) readLinks(part string) (map[string]string, error) {
	dir, name := path.Split(part)
	links := map[string]string{}
	return links, w.eachTag(dir+"_rels/"+name+".rels", func(_ *decoder, tag xml.StartElement) error {
		if tag.Name.Local == "Relationship" && len(dir) < 256 {
			target := partName(dir, attr(tag, "Target"))
			links[attr(tag, "Id")], links["/"+path.Base(attr(tag, "Type"))] = target, target
		}
		return nil
	})
}

func (w *Workbook) readFormats(part string) error {
	byID := map[string]*format{}
	section := ""
	return w.eachTag(part, func(_ *decoder, tag xml.StartElement) error {
		switch id := attr(tag, "numFmtId"); tag.Name.Local {
		case "numFmts", "cellStyleXfs", "cellXfs", "dxfs":
			section = tag.Name.Local
		case "numFmt":
			if section == "numFmts" {
				byID[id] = &format{code: attr(tag, "formatCode"), date1904: w.date1904}
			}
		case "xf":
			if section != "cellXfs" {
				break
			}
			if byID[id] == nil {
				byID[id] = &format{code: builtIn[id], date1904: w.date1904}
			}
			w.formats = append(w.formats, byID[id])
		}
		return nil
	})
}

func partName(dir, target string) string {
	if target = strings.ReplaceAll(target, `\`, "/"); strings.HasPrefix(target, "/") {
		dir = ""
	}
	return strings.ToLower(path.Join("/", dir, target)[1:])
}

// errDamaged replaces the errors of encoding/xml, which can quote a cell.
var errDamaged = i18n.Errorf("the file is damaged; open it in a spreadsheet and save it again")

func attr(tag xml.StartElement, name string) string {
	for _, a := range tag.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

func isTrue(s string) bool { return s == "1" || s == "true" }

// escapedRune matches a character that XML cannot hold, such as _x000D_.
var escapedRune = regexp.MustCompile(`_x[0-9A-Fa-f]{4}_`)

// readText reads to the end of the current cell or shared text, and returns its value. It
// leaves out formulas and phonetic guides. The result "formula" is the tag of a formula, or nil.
func readText(d *decoder) (_ string, formula *xml.StartElement, _ error) {
	var text []byte
	inValue, inGuide := false, false
	for depth := 1; depth > 0; {
		token, err := d.inner()
		if err != nil {
			return "", nil, errDamaged
		}
		switch t := token.(type) {
		case xml.StartElement:
			depth++
			inValue, inGuide = t.Name.Local == "v" || t.Name.Local == "t", inGuide || t.Name.Local == "rPh"
			switch t.Name.Local {
			case "is": // some programs also write the text as <v>
				text = nil
			case "f":
				formula = new(t)
			}
		case xml.EndElement:
			depth--
			inValue, inGuide = false, inGuide && t.Name.Local != "rPh"
		case xml.CharData:
			if inValue && !inGuide {
				text = append(text, t...)
			}
		}
	}
	if !bytes.Contains(text, []byte("_x")) {
		return string(text), formula, nil
	}
	return escapedRune.ReplaceAllStringFunc(string(text), func(s string) string {
		code, _ := strconv.ParseUint(s[2:6], 16, 16) // the pattern has four digits
		return string(rune(code))
	}), formula, nil
}
