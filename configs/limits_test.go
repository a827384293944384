package configs

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"smppbridge/configs/testdata/memtest"
)

func TestDocumentMemory(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	check := func(doc string, size, multiple int) {
		memtest.Check(t, doc, size, multiple, func() {
			_, err := ParsePolicy("", []byte(doc))
			if faults, _ := errors.AsType[Faults](err); len(faults) == 0 || len(faults) > maxFaults {
				t.Errorf("%.40q: %d errors, want 1 to %d", doc, len(faults), maxFaults)
			}
		})
	}
	const size = 128 << 10
	check(memtest.Fill(size, "accounts: [", "1,", "]"), size, 200)
	check(memtest.Fill(size, "signatures: [", "1,", "]"), size, 200)
	check(memtest.Fill(size, "accounts: [", "{},", "]"), size, 1000)
	node := memtest.Fill(size, "smpp: {", "a,", "}")
	memtest.Check(t, node, size, 200, func() {
		if _, err := ParseNode("", []byte(node)); err == nil {
			t.Error("the wrong node configuration is accepted")
		}
	})
	check(memtest.Fill(maxDocument, "accounts: [", "1,", "]"), maxDocument, 64)
	if !testing.Short() {
		check("accounts: ["+strings.Repeat("{},", 2*maxItems)+"]", maxDocument, 10)
		check("classes: {"+strings.Repeat("a,", maxMarks-2)+"}", maxDocument, 64) // the most nodes
	}
}

func TestManyErrorsAreCut(t *testing.T) {
	_, err := ParsePolicy("p", []byte("accounts:\n"+strings.Repeat("- 1\n", 5000)))
	if got := fmt.Sprint(err); !strings.HasPrefix(got, "p:2: accounts[0]: ") || !strings.HasSuffix(got, "\nand at least 900 more") {
		t.Errorf("error = %s, want the first 100 errors and a count", got)
	}
}

func TestStoredPolicyHasNoElementLimit(t *testing.T) {
	doc := []byte("signatures: [a]\n#" + strings.Repeat("-", maxMarks))
	if _, err := ParsePolicy("", doc); !strings.Contains(fmt.Sprint(err), "too many elements") {
		t.Errorf("new policy: error = %v, want too many elements", err)
	}
	if _, err := ParseStoredPolicy("", doc); err != nil {
		t.Errorf("stored policy: %v", err)
	}
}
