package catalog

import (
	"fmt"
	"strings"
	"testing"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// A catalog is the provider's list of templates. The bridge stores it as one record. If the
// record would exceed store.MaxRecordValue, encodeCatalog must omit the texts of unused
// templates.
func TestLargeCatalog(t *testing.T) {
	var c provider.Catalog
	for i := range 20_000 {
		var text strings.Builder
		for j := range 40 {
			text.WriteRune(rune(0x4E00 + (i*7919+j*104729+i*j*31)%20000))
		}
		c.Templates = append(c.Templates, provider.CatalogTemplate{Code: fmt.Sprintf("SMS_%09d", i), Name: "名", Text: text.String(), State: provider.AuditPassed})
	}
	b, err := encodeCatalog(&c, func(code string) bool { return code == "SMS_000000007" })
	if err != nil || len(b) > store.MaxRecordValue {
		t.Fatalf("encodeCatalog: size = %d, error = %v; want at most MaxRecordValue and nil", len(b), err)
	}
	got, err := decodeCatalog(b)
	if err != nil || len(got.Templates) != len(c.Templates) || got.Templates[7] != c.Templates[7] || got.Templates[8].Text != "" {
		t.Errorf("decoded templates = %d, error = %v; want 20000, with a text only for template 7", len(got.Templates), err)
	}
	if _, err := decodeCatalog([]byte("x")); err == nil {
		t.Error("invalid data was decoded without an error")
	}
}
