package backupcheck

import (
	"archive/tar"
	"bytes"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"
)

const configText = `
callback: {secret_file: $CREDENTIALS_DIRECTORY/secret}
policy: {file: ./policy.d/}
notify: {url_file: /srv/smppbridge/robot}
credentials: {default: {source: file, file: /etc/smppbridge/key}, second: {source: file, file: key2}}
`

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// packageArchive writes an archive of the package's folder.
func packageArchive(t *testing.T, configName string) (file string, content []byte) {
	files := fstest.MapFS{}
	for _, name := range []string{configName, "secret", "key", "robot", "policy.d/a.yaml"} {
		files["smppbridge/"+name] = &fstest.MapFile{Data: []byte(configText)}
	}
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	must(t, w.AddFS(files))
	must(t, w.Close())
	file = filepath.Join(t.TempDir(), "config.tar")
	must(t, os.WriteFile(file, b.Bytes(), 0o600))
	return file, b.Bytes()
}

func TestFilesThatTheArchiveLacks(t *testing.T) {
	for configName, want := range map[string][]string{
		"smppbridged.yaml": {"/srv/smppbridge/robot", "key2"},
		"other.yaml":       {"/etc/smppbridge/smppbridged.yaml"},
	} {
		file, _ := packageArchive(t, configName)
		if got, err := ReadArchive(file); err != nil || !slices.Equal(got.Lacks, want) {
			t.Errorf("%s: got %q and %v, want %q", configName, got.Lacks, err, want)
		}
	}
}

func TestArchiveThatEndsEarlyIsNoticed(t *testing.T) {
	_, whole := packageArchive(t, "smppbridged.yaml")
	for size := range len(whole) {
		if _, isWhole := unpack(whole[:size]); isWhole {
			t.Fatalf("%d of %d bytes count as whole", size, len(whole))
		}
	}
	clear(whole[512 : 512+endMarkSize])
	if _, isWhole := unpack(whole); isWhole {
		t.Error("an archive with a zeroed entry counts as whole")
	}
}

func TestProgressIsReportedEveryFewSeconds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		zeros, err := os.Open("/dev/zero")
		must(t, err)
		defer zeros.Close()
		var got []int64
		reader := NewProgress(func(_ string, mebibytes int64) { got = append(got, mebibytes) }).Of(t.Context(), zeros)
		for range 7 {
			time.Sleep(time.Second)
			_, err := io.CopyN(io.Discard, reader, 1<<20)
			must(t, err)
		}
		if want := []int64{2, 5}; !slices.Equal(got, want) {
			t.Errorf("reported %v, want %v", got, want)
		}
	})
}
