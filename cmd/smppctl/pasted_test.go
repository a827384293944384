package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"smppbridge/cmd/internal/wording"
)

func TestPastedAndWideDocumentsNameTheirCause(t *testing.T) {
	documents := map[string]string{
		"policy check":    "signatures: [青禾书店]\n",
		"config check":    "node_id: n1\n",
		"template review": "drafts: []\n",
	}
	for command, text := range documents {
		wide, _ := unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewEncoder().String(text)
		for content, causes := range map[string][2]string{
			"```yaml\n" + text + "```\n":                      {"Markdown code fence", "Markdown 代码块"},
			"\uFEFFHere it is:\r\n\r\n```\r\n" + text + "```": {"Markdown code fence", "Markdown 代码块"},
			"~~~yaml\n" + text + "~~~\n":                      {"Markdown code fence", "Markdown 代码块"},
			wide:                                              {"UTF-16 without a byte order mark", "不带字节顺序标记（BOM）的 UTF-16"},
		} {
			path := filepath.Join(t.TempDir(), "file.yaml")
			if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
			_, err := runCommand(t, "", append(strings.Fields(command), path)...)
			for i, code := range []string{"en", "zh"} {
				if err == nil || !strings.Contains(wording.Languages()[code].Explain(err), causes[i]) {
					t.Errorf("%s of %q: error = %v, want in %s: %s", command, content, err, code, causes[i])
				}
			}
		}
	}
}

func TestPasswordInUTF16WithoutBOM(t *testing.T) {
	_, err := runCommand(t, "p\x00w\x00\n\x00", "hash-password")
	if err == nil || !strings.Contains(err.Error(), "UTF-16 without a byte order mark") {
		t.Errorf("error = %v, want the encoding's name", err)
	}
}
