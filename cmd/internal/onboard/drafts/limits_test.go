package drafts

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"smppbridge/configs/testdata/memtest"
)

func TestDraftsMemory(t *testing.T) {
	const size = 64 << 10
	for _, file := range []string{
		memtest.Fill(size, "drafts: [", "{},", "]"),
		memtest.Fill(size, "drafts: [", "a,", "]"),
		memtest.Fill(size, "{", "a,", "}"),
	} {
		memtest.Check(t, file, size, 1000, func() {
			if _, err := parse("drafts.yaml", []byte(file), 0); err == nil {
				t.Errorf("%.20q was accepted", file)
			}
		})
	}
}

func TestLargeFileIsNeitherReadNorWritten(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "drafts.yaml")
	f, err := OpenOrCreate(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	f.Drafts = []*Draft{{Class: Notice, Text: strings.Repeat(",", maxMarks)}}
	if err := f.Save(); err == nil || !strings.Contains(err.Error(), "not saved") {
		t.Errorf("Save = %v, want a refusal", err)
	}
	if err := os.WriteFile(path, nil, 0o600); err != nil || os.Truncate(path, 2*maxFile) != nil {
		t.Fatal("cannot make a large file", err)
	}
	if _, err := Load(path); err == nil || !strings.Contains(err.Error(), "32 MiB") {
		t.Errorf("Load = %v, want a refusal that names the limit", err)
	} else if !strings.Contains(err.Error(), "template draft with --no-samples") {
		t.Errorf("Load = %v, want the command that has the advised flags", err)
	}
}
