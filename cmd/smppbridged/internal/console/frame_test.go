package console

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
)

var english = wording.Languages()[wording.English]

func panicOf(f func()) (value any) {
	defer func() { value = recover() }()
	f()
	return nil
}

// A node parses its templates only at the first page, so this test must find a broken one.
func TestTemplatesParseForEachAudience(t *testing.T) {
	for code := range wording.ForConsole() {
		for _, a := range []audience{{code, false}, {code, true}} {
			if _, err := templateParsers()[a](); err != nil {
				t.Errorf("templates for %+v: %v", a, err)
			}
		}
	}
}

func TestTemplatesUseDefinedKeys(t *testing.T) {
	names, _ := fs.Glob(embedded, "templates/*")
	for _, use := range regexp.MustCompile(`[{(]t "([^"]+)"`).FindAllSubmatch(joinFiles(names...), -1) {
		if english.Word(string(use[1]), "") == "" {
			t.Errorf("a template uses the undefined key %s", use[1])
		}
	}
}

func TestViewersShareQueries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var cache queryCache
		var failure error
		loads, key := 0, queryKey{maxAge: time.Minute}
		load := func() ([]byte, error) {
			time.Sleep(time.Second)
			loads++
			return nil, failure
		}
		check := func(when string, want int) {
			if _, _ = cache.get(key, time.Now(), load); loads != want {
				t.Errorf("%s: %d queries have run in total, want %d", when, loads, want)
			}
		}
		check("for the first viewer", 1)
		check("for the second viewer", 1)
		time.Sleep(time.Minute)
		check("after the maximum age", 2)
		cache.clear()
		failure = errors.New("no leader")
		check("after the cache was cleared", 3)
		failure = nil
		check("after a failed query", 4)
		cache.clear()
		panicOf(func() { _, _ = cache.get(key, time.Now(), func() ([]byte, error) { panic("aborted") }) })
		check("after a query that panicked", 5)
		for i := range 2 * maxCachedQueries {
			_, _ = cache.get(queryKey{path: fmt.Sprint(i), maxAge: time.Hour}, time.Now(), load)
		}
		if len(cache.queries) > maxCachedQueries {
			t.Errorf("cached queries = %d, want at most %d", len(cache.queries), maxCachedQueries)
		}
	})
}

func TestPolicyDiffLines(t *testing.T) {
	got := parsePolicyDiff("--- old\n+++ new\n@@ -7,2 +9,2 @@\n a\n----\n+c\n b\n").Lines[1:]
	if want := []policyDiffLine{{9, "", "", "a"}, {8, "del", "−", "---"}, {10, "add", "+", "c"}, {11, "", "", "b"}}; !slices.Equal(got, want) {
		t.Errorf("lines = %v, want %v", got, want)
	}
	if got := parsePolicyDiff(strings.Repeat("+a\n", maxDiffLines+3)).Omitted; got != 3 {
		t.Errorf("omitted lines = %d, want 3", got)
	}
}

func TestAuditPaging(t *testing.T) {
	for below, want := range map[uint64][2]uint64{0: {100, 151}, 151: {100, 51}, 51: {50, 0}} {
		var view auditView
		for seq := range uint64(250) {
			view.add([]adminapi.AuditEntry{{Seq: seq + 1}}, below)
		}
		if got := [2]uint64{uint64(len(view.Entries)), view.Older}; got != want {
			t.Errorf("page below Seq %d: got %v, want %v (number of rows, cursor of the next page)", below, got, want)
		}
	}
}
