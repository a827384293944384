package admin

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"smppbridge/cmd/internal/onboard/export"
)

func TestStalledUploadDelaysNoOther(t *testing.T) {
	var s Server
	stalled, client := io.Pipe()
	defer client.Close()
	go s.readUpload(stalled, export.Options{})
	fmt.Fprint(client, "first")
	if _, err := s.readUpload(strings.NewReader("second"), export.Options{}); err != nil {
		t.Fatal(err)
	}
}
