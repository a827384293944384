package xlsx

import (
	"bytes"
	"regexp"

	"smppbridge/configs/i18n"
)

// These are the first bytes of .xlsx and .xls files.
const xlsxMagic, xlsMagic = "PK\x03\x04", "\xD0\xCF\x11\xE0"

// markup matches the start of XML, of HTML with or without a head, and of a web archive. Many back
// offices export these under the name .xls, and Excel opens them.
var markup = regexp.MustCompile(`(?is)^\s*(?:<\?xml\s|<!doctype\s|<(?:html|head|body|meta|style|table|(?:\w+:)?workbook)[\s>]|` +
	`(?:<[a-z!]|mime-version:).*<t(?:able|r)[\s>])`)

func isMarkup(data []byte) bool {
	const sample = 16 << 10
	head := bytes.ReplaceAll(data[:min(len(data), sample)], []byte{0}, nil) // ASCII in UTF-16
	for _, mark := range []string{"\uFEFF", "\xFF\xFE", "\xFE\xFF"} {
		head = bytes.TrimPrefix(head, []byte(mark))
	}
	return markup.Match(head)
}

// IsWorkbook reports whether data begins like a spreadsheet's file, and not like CSV or plain text.
// Open reads such a file, or says how to save it.
func IsWorkbook(data []byte) bool {
	return bytes.HasPrefix(data, []byte(xlsxMagic)) || bytes.HasPrefix(data, []byte(xlsMagic)) || isMarkup(data)
}

func unreadable(fileType error) error {
	return i18n.Errorf("this is %s; open it in a spreadsheet, and save it as .xlsx or CSV", fileType)
}

// CheckFileType refuses the workbooks that are no ZIP archives.
func CheckFileType(data []byte) error {
	switch {
	case bytes.HasPrefix(data, []byte(xlsMagic)):
		return i18n.Errorf("this is an .xls file or has a password; save it as .xlsx or CSV without a password")
	case isMarkup(data):
		return unreadable(i18n.Errorf("an HTML or XML file"))
	}
	return nil
}

// checkArchiveType refuses the other workbooks that are ZIP archives.
func (w *Workbook) checkArchiveType() error {
	switch {
	case w.parts["xl/workbook.bin"] != nil:
		return unreadable(i18n.Errorf("an .xlsb file"))
	case w.parts["content.xml"] != nil && w.parts["meta-inf/manifest.xml"] != nil:
		return unreadable(i18n.Errorf("an OpenDocument file (.ods)"))
	}
	return nil
}
