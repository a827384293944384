package aliyun

import (
	"crypto/sha256"
	"encoding/csv"
	"encoding/hex"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"smppbridge/configs/credfile"
	"smppbridge/configs/i18n"
	"smppbridge/configs/textfile"
)

const (
	maxKeyFile     = 64 << 10
	recheckKeyFile = time.Second // minimum time between checks of a key file
)

// keyFile provides an AccessKey from a file. It reloads the key when the file changes.
type keyFile struct {
	path  string
	parse func(text string) (Keys, error)
	now   func() time.Time

	mu      sync.Mutex // guards the fields below
	checked time.Time
	seen    fs.FileInfo // Stat result at the last read, or nil
	keys    Keys
	err     error
}

// FromFile reads an AccessKey from a file in one of these formats:
//
//   - the ID, the secret and an optional security token, each on its own line;
//   - the named values access_key_id, access_key_secret and security_token;
//   - the console's AccessKey.csv.
//
// The file is checked for changes at most once per second. The Keys method fails while the file is
// unreadable or invalid. The file must be private; see [credfile.ReadPrivate].
func FromFile(path string) (Credentials, error) {
	return newKeyFile(path, parseKeys)
}

// ParseKeys reads an AccessKey from the content of a file, in the formats of [FromFile].
func ParseKeys(content []byte) (Keys, error) {
	keys, err := parseKeys(string(content))
	if err != nil {
		return Keys{}, i18n.Errorf("key file: %w", err)
	}
	return keys, nil
}

type givenKeys struct{ static }

// Given returns credentials with the result of [ParseKeys].
func Given(keys Keys) Credentials { return givenKeys{static{keys}} }

// KeyIDHash returns a short hash of the ID of the AccessKey that c reads from a file. For an assumed
// role, that is the key which assumes the role. The result is "" if there is no such key.
func KeyIDHash(c Credentials) string {
	switch c := c.(type) {
	case *Temporary:
		if role, ok := c.from.(*assumeRole); ok {
			return KeyIDHash(role.base)
		}
	case *keyFile, givenKeys:
		if keys, err := c.Keys(); err == nil {
			sum := sha256.Sum256([]byte(keys.reveal().id))
			return hex.EncodeToString(sum[:8])
		}
	}
	return ""
}

// newKeyFile loads the file at path. The parse function extracts the AccessKey from the file's
// contents.
func newKeyFile(path string, parse func(string) (Keys, error)) (Credentials, error) {
	f := &keyFile{path: path, parse: parse, now: time.Now}
	if _, err := f.Keys(); err != nil {
		return nil, err
	}
	return f, nil
}

// Keys implements Credentials.
func (f *keyFile) Keys() (Keys, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := f.now()
	if !f.checked.IsZero() && now.Sub(f.checked) < recheckKeyFile {
		return f.keys, f.err
	}
	f.checked = now
	info, err := os.Stat(f.path)
	if err != nil {
		f.seen, f.keys, f.err = nil, Keys{}, i18n.Errorf("key file: %w", credfile.WithoutPath(err))
		return f.keys, f.err
	}
	isUnchanged := f.seen != nil && os.SameFile(info, f.seen) && info.ModTime().Equal(f.seen.ModTime()) &&
		info.Size() == f.seen.Size() && info.Mode() == f.seen.Mode()
	// A new owner or ACL can repair the file without changing these attributes.
	if isUnchanged && f.err == nil {
		return f.keys, nil
	}
	f.seen = info
	f.keys, f.err = f.read()
	return f.keys, f.err
}

// read reads and parses the file.
func (f *keyFile) read() (Keys, error) {
	text, err := credfile.ReadPrivate(f.path, maxKeyFile)
	if err != nil {
		return Keys{}, i18n.Errorf("key file: %w", err)
	}
	keys, err := f.parse(text)
	if err != nil {
		return Keys{}, i18n.Errorf("key file: %w", err)
	}
	return keys, nil
}

var (
	errKeyForm = i18n.Errorf("want two lines, id and secret, or the keys access_key_id and access_key_secret, or the console's AccessKey.csv")
	// keyNames lists the parts of an AccessKey. A file that omits the names must list the
	// values in this order.
	keyNames = [3]string{"access_key_id", "access_key_secret", "security_token"}
	// fileSyntax matches values that cannot be part of an AccessKey. Examples are placeholders
	// such as ${SECRET}, and leftover punctuation from an unsupported file format.
	fileSyntax = regexp.MustCompile(`[,"'<>{}]|^[$\[]|;$|\*\*\*`)
)

// keyLines holds one line for each entry of keyNames. Line.Raw holds the value.
type keyLines [len(keyNames)]credfile.Line

// parseKeys parses a key file in any supported format. It rejects an ambiguous file instead of
// guessing. With a wrong key, the node would accept messages but fail to send them.
func parseKeys(content string) (Keys, error) {
	if textfile.LacksBOM(content) {
		return Keys{}, textfile.ErrNoBOM
	}
	declared, text := textfile.CutSeparatorLine(credfile.Folded(content))
	found, err := findKey(slices.DeleteFunc(credfile.Lines(text), credfile.Line.IsComment), declared)
	if err != nil {
		return Keys{}, err
	}
	var values [len(keyNames)]string
	for i, line := range found {
		values[i] = credfile.Value(line.Raw)
		if !printable(values[i]) || fileSyntax.MatchString(values[i]) {
			return Keys{}, i18n.Errorf("line %d: %s has spaces, punctuation or other characters that are invalid in a key", line.Number, keyNames[i])
		}
	}
	if i := slices.Index(values[:2], ""); i >= 0 {
		return Keys{}, i18n.Errorf("%s is missing; %w", keyNames[i], errKeyForm)
	}
	return newKeys(values[0], values[1], values[2])
}

// keyPart returns the index of name in keyNames, or -1. It accepts variants such as
// "AccessKeyId".
func keyPart(name string) int {
	return slices.IndexFunc(keyNames[:], func(known string) bool {
		return credfile.NameEndsIn(name, strings.ReplaceAll(known, "_", ""))
	})
}

// findKey detects the file's format and returns the lines that hold the parts of the AccessKey.
// If the file declares no CSV delimiter, declared is 0.
func findKey(lines []credfile.Line, declared rune) (found keyLines, err error) {
	if slices.ContainsFunc(lines, func(l credfile.Line) bool { return keyPart(l.Name) >= 0 }) {
		return namedKey(lines)
	}
	for i, line := range lines {
		comma := textfile.FindDelimiter(declared, func(d rune) int { return headerWidth(line.Text, d) })
		if comma != 0 && headerWidth(line.Text, comma) > 0 {
			return tableKey(csvCells(line.Text, comma), lines[i+1:], comma)
		}
		// The file has no known names and no CSV header so far, so this line must be a bare
		// value. A base64 value may end in "=". Any other "=" or ":" suggests an unknown
		// setting.
		if i >= len(found) || strings.ContainsAny(strings.TrimRight(credfile.Value(line.Text), "="), "=:") {
			return found, i18n.Errorf("line %d: %w", line.Number, errKeyForm)
		}
		found[i] = credfile.Line{Number: line.Number, Raw: line.Text}
	}
	return found, nil
}

// headerWidth returns the number of columns if the line is a CSV header with a key's id, or else 0.
func headerWidth(line string, comma rune) int {
	cells := csvCells(line, comma)
	if len(cells) < 2 || !slices.ContainsFunc(cells, func(s string) bool { return keyPart(s) == 0 }) {
		return 0
	}
	return len(cells)
}

// namedKey reads YAML, environment, properties and INI files. If a name is repeated, the last
// line is used. The exact names in keyNames take priority over variants such as "AccessKeyId".
func namedKey(lines []credfile.Line) (found keyLines, err error) {
	sections := 0
	for _, line := range lines {
		if _, ok := line.Section(); ok {
			sections++
		}
		if sections > 1 || sections == 1 && line.Name == "role_arn" {
			return found, i18n.Errorf("line %d: a file with several profiles or a role needs source: profile", line.Number)
		}
		switch i := keyPart(line.Name); {
		case i < 0:
		case found[i].Name == "" || found[i].Name == line.Name || line.Name == keyNames[i]:
			found[i] = line
		case found[i].Name != keyNames[i] && found[i].Raw != line.Raw:
			return found, i18n.Errorf("line %d: a second %s; keep one key in the file", line.Number, keyNames[i])
		}
	}
	return found, nil
}

// tableKey reads the AccessKey from CSV rows. It fails if there is more than one key.
func tableKey(header []string, rows []credfile.Line, comma rune) (found keyLines, err error) {
	for _, row := range rows {
		cells := csvCells(row.Text, comma)
		switch {
		case len(cells) != len(header):
			return found, i18n.Errorf("line %d: want %d columns, as in the header", row.Number, len(header))
		case strings.Join(cells, "") == "":
			continue
		case found[0].Number != 0:
			return found, i18n.Errorf("line %d: a second key; keep one key in the file", row.Number)
		}
		for column, name := range header {
			if i := keyPart(name); i >= 0 {
				found[i] = credfile.Line{Number: row.Number, Raw: cells[column]}
			}
		}
	}
	return found, nil
}

// csvCells returns the cells of a line, or nil if it is not CSV.
func csvCells(line string, comma rune) []string {
	r := csv.NewReader(strings.NewReader(line))
	r.Comma = comma
	cells, err := r.Read()
	if err != nil {
		return nil
	}
	return cells
}
