package certs_test

import (
	"bytes"
	"encoding/pem"
	"os"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"smppbridge/configs/certs"
)

func TestCertificatesAsUsersSaveThem(t *testing.T) {
	for name, save := range map[string]func([]byte) []byte{
		"byte order mark": func(b []byte) []byte { return append([]byte("\uFEFF"), b...) },
		"CR":              func(b []byte) []byte { return bytes.ReplaceAll(b, []byte("\n"), []byte("\r")) },
		"web page":        func(b []byte) []byte { return bytes.ReplaceAll(b, []byte(" "), []byte("\u00a0")) },
		"UTF-16": func(b []byte) []byte {
			b, _ = unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes(b)
			return b
		},
		"DER": func(b []byte) []byte {
			if block, _ := pem.Decode(b); block.Type == "CERTIFICATE" {
				return block.Bytes
			}
			return b
		},
	} {
		files := serverFiles(t, newAuthority(t), "centre")
		for _, file := range []string{files.Cert, files.Key, files.ClientCA} {
			b, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			put(t, file, save(b))
		}
		if _, err := certs.LoadServer(files, new(logBuffer).logger()); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
