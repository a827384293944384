package importer

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"smppbridge/configs/testdata/memtest"
)

// importText imports a file named "self".
func importText(t *testing.T, text string) error {
	path := filepath.Join(t.TempDir(), "self")
	check(t, os.WriteFile(path, []byte(text), 0o600))
	_, err := Import([]string{path}, Options{Hash: func(string) (string, error) { return anyHash, nil }})
	return err
}

func TestImportMemory(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	for _, file := range [][3]string{
		{"group = core\n", "a\n", ""},
		{"group = core\n", "a\\\n", ""},
		{"", "group=a\n", ""},
		{"user -l\n", "a\n", ""},
		{"[jcli]\n", "[a]\n", ""},
		{"users: {", "a,", "}"},
		{"Persisted on \n(", "}", "l."},
	} {
		size := 128 << 10
		if !testing.Short() { // just below the limit; long texts count as further elements
			size = maxElements * 95 / 100 * len(file[1])
		}
		text := memtest.Fill(size, file[0], file[1], file[2])
		memtest.Check(t, text, size, 500, func() {
			if err := importText(t, text); errors.Is(err, errTooMany) {
				t.Errorf("%.20q is over the limit", text)
			}
		})
	}
}

func TestTooManyElements(t *testing.T) {
	aliases := "users:\n- uid: u\n  a0: &a0 x\n"
	for level := 1; level < maxExportDepth; level++ {
		aliases += fmt.Sprintf("  a%d: &a%[1]d {%s}\n", level, strings.Repeat(fmt.Sprintf("k: *a%d, ", level-1), 200))
	}
	const size = 1 << 20
	for _, text := range []string{
		memtest.Fill(size, "group = core", "\n", ""),
		memtest.Fill(size, "user -l", "\n", ""),
		memtest.Fill(size, "users: ", "[", ""),
		memtest.Fill(size/8, "include = self\ninclude = self\n", "\n", ""),
		aliases,
	} {
		memtest.Check(t, text, size, 40, func() {
			if err := importText(t, text); !errors.Is(err, errTooMany) {
				t.Errorf("%.20q: error = %v, want %v", text, err, errTooMany)
			}
		})
	}
}

// Small files must not cause work that grows with the square of their size.
func TestRepeatedReferencesAreRefused(t *testing.T) {
	t.Parallel()
	var groups strings.Builder
	for i := range 8000 {
		fmt.Fprintf(&groups, "group -e g%d\n", i)
	}
	shared := "Persisted on \n(cm\nGroup\n)R(Vgid\nV" + strings.Repeat("g", 1<<16) + "\ndbq\x01" + strings.Repeat("h\x01", 1000) + "l."
	for _, text := range []string{groups.String() + strings.Repeat("user -r x\n", 8000), shared} {
		if err := importText(t, text); !errors.Is(err, errTooComplex) {
			t.Errorf("%.20q: error = %v, want %v", text, err, errTooComplex)
		}
	}
}

func TestTimeIsLinear(t *testing.T) {
	for _, element := range []string{"group -e %d\n", "user -d %d\n", "group=a\nk%d=v\n", "- {gid: %d}\n"} {
		memtest.Linear(t, element, memtest.Size(1<<20)/2, func(size int) func() {
			var text strings.Builder
			for i := 0; text.Len() < size; i++ {
				fmt.Fprintf(&text, element, i)
			}
			return func() { check(t, importText(t, text.String())) }
		})
	}
}
