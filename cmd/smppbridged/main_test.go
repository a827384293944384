package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestMain(m *testing.M) { nodetest.Main(m) }

func TestOnlyPackageHTTPServerBuildsServers(t *testing.T) {
	t.Parallel()
	server := regexp.MustCompile(`[^*]http\.Server\{|new\(http\.Server\)|http\.(ListenAnd)?Serve(TLS)?\(`)
	err := filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		isTestCode := strings.HasSuffix(path, "_test.go") || filepath.Dir(path) == "internal/nodetest"
		if err != nil || !strings.HasSuffix(path, ".go") || isTestCode || filepath.Dir(path) == "internal/listen/httpserver" {
			return err
		}
		source, err := os.ReadFile(path)
		if server.Match(source) {
			t.Errorf("%s builds an HTTP server without limits; use newHTTPServer", path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
