package drafts

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func writeFile(t *testing.T, text string) string {
	path := filepath.Join(t.TempDir(), "drafts.yaml")
	must(t, os.WriteFile(path, []byte(text), 0o644))
	return path
}

func TestSavedDraftsLoadUnchanged(t *testing.T) {
	path := filepath.Join(t.TempDir(), "drafts.yaml")
	f, err := OpenOrCreate(path)
	must(t, err)
	defer f.Close()
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	f.Signatures = []*Signature{{Name: "速通", FiledAt: at}}
	for _, text := range []string{"${a}您好", "\n a\n", "\ta\nb", "*伟: #1", "007", "null", "a\r\nb\x00\x1b", " a ", "😀\u2028b", "12:30", "<<"} {
		f.Drafts = append(f.Drafts, &Draft{Text: text, Class: Notice, FiledAt: at, Samples: []string{text}, Variables: []Variable{{Name: "a", Values: []string{text}}}})
		must(t, f.Save())
	}
	got, err := Load(path)
	must(t, err)
	for i, want := range f.Drafts {
		if want.Line = got.Drafts[i].Line; !reflect.DeepEqual(got.Drafts[i], want) {
			t.Errorf("loaded draft = %#v, want %#v", got.Drafts[i], want)
		}
	}
}

func TestSaveKeepsEditsMadeWhileTheFileIsOpen(t *testing.T) {
	const first = "  # first\n  - id: 1\n    class: otp\n    text: a\n    agreed: false # ask Li\n"
	path := writeFile(t, "drafts:\n"+first+"  - {id: 2, text: b, class: otp}\n  - {id: 3, text: c, class: otp}\n")
	f, err := Open(path)
	must(t, err)
	defer f.Close()
	edited := "# top\ndrafts:\n  - {id: 2, text: edited, class: otp}\n  - {text: new, class: otp}\n" + first
	must(t, os.WriteFile(path, []byte(edited), 0o644))
	f.Drafts[0].Agreed, f.Drafts[0].State = true, Filing
	must(t, f.Save())
	must(t, f.Save())
	want := strings.NewReplacer("false", "true", "new, class: otp", "new, class: otp, id: 4").Replace(edited) + "    state: filing\n"
	if got, _ := os.ReadFile(path); string(got) != want {
		t.Errorf("file:\n%s\nwant:\n%s", got, want)
	}
	if info, _ := os.Stat(path); info.Mode() != 0o600 {
		t.Errorf("file mode = %v, want 0600", info.Mode())
	}
}

func TestOnlyOneCommandOpensTheFile(t *testing.T) {
	path := writeFile(t, "drafts:\n")
	must(t, os.Symlink(path, path+".link"))
	f, err := Open(path)
	must(t, err)
	must(t, f.Save())
	if _, err := Open(path + ".link"); err == nil || !strings.Contains(err.Error(), "another command") {
		t.Errorf("second Open: error = %v, want a lock error", err)
	}
	must(t, f.Close())
	f, err = Open(path)
	must(t, err)
	must(t, f.Close())
}

func TestErrorsNameTheLine(t *testing.T) {
	for _, line := range []string{"  agred: true", "  agreed: secret", "  state: done", "  filed_at: today", "  text: b", "-", "  code: a: b",
		"- {id: 1, text: b, class: otp}", "- {text: b, class: code}", "- {class: otp}", "---\ndrafts: []"} {
		_, err := Load(writeFile(t, "drafts:\n- id: 1\n  text: a\n  class: otp\n"+line+"\n"))
		if err == nil || !strings.Contains(err.Error(), "line 5") || strings.Contains(err.Error(), "secret") {
			t.Errorf("%q: error = %v; it must mention line 5 and must not quote the value", line, err)
		}
	}
}

func TestAttributes(t *testing.T) {
	for _, a := range attributes {
		if got := ChooseAttribute(a.Classes[0], []string{a.Example}, a.Name); got != a.Name {
			t.Errorf("attribute of %q = %s, want %s", a.Example, got, a.Name)
		}
	}
	for name, value := range map[string]string{"name": "*伟", "time": "12:04:04Z", "other_number2": "2026-00123", "pick_up_code": "12-3-4056", "numberCaptcha": "1234"} {
		if got := ChooseAttribute(Notice, []string{value}, name); got != "others" {
			t.Errorf("attribute of %q in a notice = %s, want \"others\"", value, got)
		}
	}
}
