package clienttest

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"smppbridge/smpp"
)

// mandatoryFields are the fields of submit_sm (SMPP 3.4, 4.4.1).
var mandatoryFields = []string{
	"service_type", "source_addr_ton", "source_addr_npi", "source_addr", "dest_addr_ton", "dest_addr_npi",
	"destination_addr", "esm_class", "protocol_id", "priority_flag", "schedule_delivery_time", "validity_period",
	"registered_delivery", "replace_if_present_flag", "data_coding", "sm_default_msg_id", "sm_length", "short_message",
}

var (
	codeSpan   = regexp.MustCompile("`([^`]+)`")
	statusName = regexp.MustCompile(`ESME_\w+`)
	testFunc   = regexp.MustCompile(`(?m)^func (Test\w+)\(`)
)

// A tableRow is one row of a table in smpp/README.md or smpp/CLIENTS.md. A row names an SMPP
// feature, the node's behaviour and the tests for that behaviour.
type tableRow struct {
	what, done string
	// shown holds the names in the row's last cell. Each names a test or a dialogue (a scripted
	// SMPP exchange).
	shown []string
	last  string
}

// readTables reads the conformance tables in smpp/README.md, and the table of known problems in
// smpp/CLIENTS.md.
func readTables(t *testing.T) (conformance, practice []tableRow) {
	t.Helper()
	rowsAfter := func(page, heading string) []tableRow {
		text, err := os.ReadFile("../../../../../smpp/" + page)
		_, section, ok := strings.Cut(string(text), "\n## "+heading+"\n")
		if !ok {
			t.Fatalf("%s has no heading %q (read error: %v)", page, heading, err)
		}
		return tableRows(t, section)
	}
	return rowsAfter("README.md", "Operations"), rowsAfter("CLIENTS.md", "Known problems and their tests")
}

func tableRows(t *testing.T, text string) (rows []tableRow) {
	t.Helper()
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if !strings.HasPrefix(line, "| ") || i+1 < len(lines) && strings.HasPrefix(lines[i+1], "| ---") || strings.HasPrefix(line, "| ---") {
			continue
		}
		cells := strings.Split(strings.Trim(line, "| "), " | ")
		if len(cells) < 2 {
			t.Fatalf("the table row has fewer than two cells: %s", line)
		}
		r := tableRow{what: cells[0], done: strings.Join(cells[1:len(cells)-1], " "), last: cells[len(cells)-1]}
		for _, span := range codeSpan.FindAllStringSubmatch(r.last, -1) {
			r.shown = append(r.shown, span[1])
		}
		rows = append(rows, r)
	}
	return rows
}

// readDialogues reads the dialogues (scripted SMPP exchanges) in a folder and strips their
// comments. It returns a map from name to text.
func readDialogues(t *testing.T, folder string) map[string]string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(folder, "*.txt"))
	if err != nil || len(files) == 0 {
		t.Fatalf("%s: dialogues = %d, error = %v; want at least one dialogue", folder, len(files), err)
	}
	texts := make(map[string]string)
	for _, file := range files {
		b, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		name := strings.TrimSuffix(filepath.Base(file), ".txt")
		if folder == nodeDialogues && !strings.HasPrefix(string(b), "# ") {
			t.Errorf("%s does not begin with a comment", name)
		}
		var lines []string
		for line := range strings.Lines(string(b)) {
			if !strings.HasPrefix(line, "#") {
				lines = append(lines, line)
			}
		}
		texts[name] = strings.Join(lines, "")
	}
	return texts
}

// spans returns the backquoted words in a table cell.
func spans(cell string) (words []string) {
	for _, span := range codeSpan.FindAllStringSubmatch(cell, -1) {
		words = append(words, span[1])
	}
	return words
}

// In smpp/README.md, each row of a conformance table lists the dialogues that test one feature.
// These dialogues must contain the TLVs and statuses that the row mentions. Every row must list
// at least one dialogue from the folder nodeDialogues. Every dialogue in that folder must
// appear in a row.
func TestConformanceTable(t *testing.T) {
	rows, _ := readTables(t)
	ofNode := readDialogues(t, nodeDialogues)
	texts := readDialogues(t, filepath.Dir(nodeDialogues))
	maps.Copy(texts, ofNode)
	named := make(map[string]bool)
	for _, r := range rows {
		var text strings.Builder
		for _, name := range r.shown {
			if texts[name] == "" {
				t.Errorf("%s: there is no dialogue %s", r.what, name)
			}
			named[name] = true
			text.WriteString(texts[name])
		}
		if !slices.ContainsFunc(r.shown, func(name string) bool { return ofNode[name] != "" }) {
			t.Errorf("%s: the row lists no dialogue that runs against smppbridged", r.what)
		}
		for _, status := range statusName.FindAllString(r.done, -1) {
			if !slices.Contains(statusName.FindAllString(text.String(), -1), status) {
				t.Errorf("%s: none of the row's dialogues contains the status %s", r.what, status)
			}
		}
		for _, name := range spans(r.what) {
			if _, ok := smpp.ParseTag(name); ok && !strings.Contains(text.String(), "tlv:"+name) {
				t.Errorf("%s: none of the row's dialogues contains the TLV %s", r.what, name)
			}
		}
	}
	for name := range ofNode {
		if !named[name] {
			t.Errorf("the dialogue %s is missing from the tables", name)
		}
	}
}

// The conformance tables must cover every SMPP operation, every mandatory field of submit_sm
// and every optional parameter.
func TestConformanceIsComplete(t *testing.T) {
	rows, _ := readTables(t)
	var have []string
	for _, r := range rows {
		have = append(have, spans(r.what)...)
	}
	needs := slices.Clone(mandatoryFields)
	for tag := range 1 << 16 {
		if name := smpp.Tag(tag).String(); !strings.HasPrefix(name, "0x") {
			needs = append(needs, name)
		}
	}
	tags := len(needs) - len(mandatoryFields)
	for id := range 1 << 12 {
		if name := smpp.CommandID(id).String(); !strings.HasPrefix(name, "command_") {
			needs = append(needs, name)
		}
	}
	needs = append(needs, "generic_nack")
	if commands := len(needs) - len(mandatoryFields) - tags; tags < 44 || commands < 15 {
		t.Fatalf("named parameters = %d, named operations = %d; want at least 44 and 15", tags, commands)
	}
	for _, name := range needs {
		if !slices.Contains(have, name) {
			t.Errorf("the tables have no row for %s", name)
		}
	}
}

// smpp/CLIENTS.md has a table of known problems. Each row must name existing tests or
// dialogues, or say why the problem is not handled.
func TestPracticeTable(t *testing.T) {
	t.Parallel()
	conformance, rows := readTables(t)
	known := testNames(t)
	for _, folder := range []string{nodeDialogues, filepath.Dir(nodeDialogues)} {
		for name := range readDialogues(t, folder) {
			known[name] = true
		}
	}
	if len(rows) < 40 {
		t.Errorf("rows = %d, want at least 40", len(rows))
	}
	for _, r := range rows {
		if len(r.shown) == 0 && !strings.HasPrefix(r.last, "not done: ") {
			t.Errorf("%s: the row names no test and does not explain why", r.what)
		}
		for _, name := range r.shown {
			if !known[name] {
				t.Errorf("%s: there is no test %s", r.what, name)
			}
		}
	}
	for _, r := range conformance {
		for _, name := range spans(r.done) {
			if strings.HasPrefix(name, "Test") && !known[name] {
				t.Errorf("%s: there is no test %s", r.what, name)
			}
		}
	}
}

// testNames returns the names of all tests in this module.
func testNames(t *testing.T) map[string]bool {
	t.Helper()
	names := make(map[string]bool)
	err := filepath.WalkDir("../../../../..", func(path string, d fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, "_test.go") {
			return err
		}
		text, err := os.ReadFile(path)
		for _, m := range testFunc.FindAllStringSubmatch(string(text), -1) {
			names[m[1]] = true
		}
		return err
	})
	if err != nil || len(names) < 100 {
		t.Fatalf("tests = %d, error = %v; want at least 100 tests", len(names), err)
	}
	return names
}
