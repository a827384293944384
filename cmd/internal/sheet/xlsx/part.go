package xlsx

import (
	"archive/zip"
	"cmp"
	"encoding/xml"
	"io"
	"strings"

	"golang.org/x/net/html/charset"

	"smppbridge/configs/i18n"
)

// MaxUnpacked limits the total size of the parts that are read.
const MaxUnpacked = 512 << 20

const (
	// These limits bound the memory of encoding/xml. A cell holds at most 32,767 characters.
	maxElement = 1 << 20
	maxDepth   = 100

	tagOverhead = 32 // estimated memory for what a tag or an attribute declares
)

// Limits bound the work for a workbook, in bytes.
type Limits struct {
	Unpacked int // the parts that are read (default: MaxUnpacked)
	Kept     int // the shared texts and the formats, which stay in memory (default: no limit)
}

// take returns a part, or nil for a missing one. It returns each part only once, so that many links
// to one part cannot multiply the work.
func (w *Workbook) take(name string) (*zip.File, error) {
	f := w.parts[name]
	if f == nil {
		return nil, nil
	}
	limit := cmp.Or(w.limits.Unpacked, MaxUnpacked)
	if f.UncompressedSize64 > uint64(limit-w.unpacked) { // archive/zip enforces this size
		return nil, i18n.Errorf("the workbook is larger than %d MiB unpacked; save the sheet as CSV", limit>>20)
	}
	delete(w.parts, name)
	w.unpacked += int(f.UncompressedSize64)
	return f, nil
}

// unpack returns the content of a part. A missing part is empty.
func unpack(f *zip.File) (io.ReadCloser, error) {
	if f == nil {
		return io.NopCloser(strings.NewReader("")), nil
	}
	content, err := f.Open()
	if err != nil {
		return nil, errDamaged
	}
	return content, nil
}

func (w *Workbook) eachTag(part string, visit func(*decoder, xml.StartElement) error) error {
	f, err := w.take(part)
	if err != nil {
		return err
	}
	content, err := unpack(f)
	if err != nil {
		return err
	}
	defer content.Close()
	for d := newDecoder(content); err == nil; {
		var token xml.Token
		token, err = d.next()
		if tag, ok := token.(xml.StartElement); ok {
			w.kept += tagOverhead * (1 + len(tag.Attr))
			err = visit(d, tag)
		}
		if w.limits.Kept > 0 && w.kept > w.limits.Kept {
			return i18n.Errorf("the workbook has more than %d MiB of different values; save the sheet as CSV", w.limits.Kept>>20)
		}
	}
	if err != io.EOF {
		return i18n.Errorf("%s: %w", part, errDamaged)
	}
	return nil
}

// A decoder reads XML in bounded memory.
type decoder struct {
	xml   *xml.Decoder
	in    io.LimitedReader
	depth int
}

func newDecoder(content io.Reader) *decoder {
	d := &decoder{in: io.LimitedReader{R: content}}
	d.xml = xml.NewDecoder(&d.in)
	d.xml.CharsetReader = func(label string, in io.Reader) (io.Reader, error) {
		d.xml.CharsetReader = nil // each further declaration would add a layer of decoding
		return charset.NewReaderLabel(label, in)
	}
	return d
}

// next returns the next token outside a cell or a shared text.
func (d *decoder) next() (xml.Token, error) {
	d.in.N = maxElement
	return d.inner()
}

// inner is like next, but the token counts towards the size of the current element.
func (d *decoder) inner() (xml.Token, error) {
	token, err := d.xml.Token()
	switch token.(type) {
	case xml.StartElement:
		d.depth++
	case xml.EndElement:
		d.depth--
	}
	if d.depth > maxDepth || d.in.N == 0 {
		return nil, errDamaged
	}
	return token, err
}
