package tencent

import (
	"cmp"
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
	maxKeyFileSize = 64 << 10
	reloadInterval = time.Second
)

var (
	errKeyFormat = i18n.Errorf("want two lines with secret_id and secret_key, or a CSV file with one key")
	keyPartShape = regexp.MustCompile(`^[\w+/.-]+=*$`)
)

// A key is a Tencent Cloud API key. Only temporary keys have a security token.
type key struct{ id, secret, token string }

// A KeyFile reads the API key from a file with restricted permissions. Changes to the file take
// effect within a second.
type KeyFile struct {
	// The key is kept in a closure, so that fmt and slog cannot print it.
	load func() (key, error)
}

// OpenKeyFile reads and validates the key file at path. The returned error never contains any
// part of the key.
func OpenKeyFile(path string) (*KeyFile, error) {
	cached, err := readKey(path)
	if err != nil {
		return nil, err
	}
	var mu sync.Mutex // guards cached, err and readAt
	readAt := time.Now()
	return &KeyFile{func() (key, error) {
		mu.Lock()
		defer mu.Unlock()
		if time.Since(readAt) >= reloadInterval {
			cached, err = readKey(path)
			readAt = time.Now()
		}
		return cached, err
	}}, nil
}

func readKey(path string) (key, error) {
	text, err := credfile.ReadPrivate(path, maxKeyFileSize)
	if err != nil {
		return key{}, err
	}
	return parseKey(text)
}

// parseKey parses a key file. Each line holds either a name and a value, or only a value.
// Values without names must be in this order: ID, secret, token.
func parseKey(text string) (key, error) {
	declared, text := textfile.CutSeparatorLine(credfile.Folded(text))
	lines := expandCSV(slices.DeleteFunc(credfile.Lines(text), credfile.Line.IsComment), declared)
	named := slices.ContainsFunc(lines, func(l credfile.Line) bool { return keyPartIndex(l.Name) >= 0 })
	var parts [3]string
	for i, line := range lines {
		value := credfile.Value(line.Text)
		if named {
			i, value = keyPartIndex(line.Name), credfile.Value(line.Raw)
		}
		if i < 0 || value == "" {
			continue
		}
		if i >= len(parts) || parts[i] != "" || !keyPartShape.MatchString(value) {
			return key{}, i18n.Errorf("line %d: %w", line.Number, errKeyFormat)
		}
		parts[i] = value
	}
	if parts[0] == "" || parts[1] == "" {
		return key{}, errKeyFormat
	}
	return key{parts[0], parts[1], parts[2]}, nil
}

func keyPartIndex(name string) int {
	return slices.IndexFunc([]string{"secretid", "secretkey", "token"}, func(part string) bool { return credfile.NameEndsIn(name, part) })
}

// expandCSV converts a CSV header and one row to named values. It returns other input unchanged.
func expandCSV(lines []credfile.Line, declared rune) []credfile.Line {
	if len(lines) != 2 || lines[0].Name != "" {
		return lines
	}
	comma := string(cmp.Or(declared, ','))
	names, values := strings.Split(lines[0].Text, comma), strings.Split(lines[1].Text, comma)
	if len(names) < 2 || len(names) != len(values) {
		return lines
	}
	cells := make([]credfile.Line, len(names))
	for i := range cells {
		cells[i] = credfile.Line{Number: lines[1].Number, Name: credfile.Value(names[i]), Raw: values[i]}
	}
	return cells
}
