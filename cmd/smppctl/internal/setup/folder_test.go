package setup

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// packageFolder returns a folder as the package leaves it.
func packageFolder(t *testing.T) Options {
	o := Options{Dir: t.TempDir(), Service: true, Group: os.Getgid(), Host: "0.0.0.0"}
	for _, name := range []string{ConfigFile, PolicyFile} {
		b, err := os.ReadFile("../../../../configs/start/" + name)
		if err != nil {
			t.Fatal(err)
		}
		put(t, o, name, string(b))
	}
	put(t, o, secretFile, "the package's secret")
	return o
}

func put(t *testing.T, o Options, name, text string) {
	if err := errors.Join(os.MkdirAll(filepath.Dir(filepath.Join(o.Dir, name)), 0o700), os.WriteFile(filepath.Join(o.Dir, name), []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
}

// If this test fails after a change in configs/start, add the file's SHA-256 to "packaged".
func TestOnlyUntouchedFilesAreReplaced(t *testing.T) {
	const ownConfig = "data_dir: DIR/data\ncredentials: {default: {source: file, file: access_key}}\n"
	for _, c := range []struct {
		files    []string // names and contents
		want     string
		conflict string
	}{
		{want: "smppbridged.yaml access_key policy.yaml"},
		{files: []string{KeyFile, "id\nsecret\n"}, want: "smppbridged.yaml policy.yaml"},
		{files: []string{ConfigFile, ownConfig}, want: "access_key policy.yaml"},
		{files: []string{KeyFile, "other\nsecret\n"}, conflict: "key"},
		{files: []string{PolicyFile, "# mine"}, conflict: "policy"},
		{files: []string{ConfigFile, "credentials: {default: {source: instance}}"}, conflict: "config"},
		{files: []string{ConfigFile, ownConfig, "data/state.db", ""}, conflict: "data"},
	} {
		o := packageFolder(t)
		o.Service = false // The service's data directory may exist on this machine.
		for pair := range slices.Chunk(c.files, 2) {
			put(t, o, pair[0], strings.ReplaceAll(pair[1], "DIR", o.Dir))
		}
		var files []File
		f, err := Open(o)
		if err == nil {
			files, err = f.Files([]byte("id\nsecret\n"), []byte("policy"))
		}
		var names []string
		for _, file := range files {
			names = append(names, file.Name)
		}
		conflict, _ := errors.AsType[*Conflict](err)
		if strings.Join(names, " ") != c.want || (err != nil) != (c.conflict != "") || err != nil && (conflict == nil || conflict.Kind != c.conflict) {
			t.Errorf("with %q: files = %v, error = %v; want %q and the conflict %q", c.files, names, err, c.want, c.conflict)
		}
	}
}

func TestServiceCanReadItsFiles(t *testing.T) {
	f := &Folder{Options: packageFolder(t), config: []byte("config")}
	files, err := f.Files([]byte("id\nsecret\n"), []byte("policy"))
	if err := errors.Join(err, f.Write(files)); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]os.FileMode{ConfigFile: 0o640, PolicyFile: 0o640, KeyFile: 0o640} {
		if info, err := os.Stat(f.Path(name)); err != nil || info.Mode() != want {
			t.Errorf("%s: %v, %v; want the mode %v", name, info, err, want)
		}
	}
}
