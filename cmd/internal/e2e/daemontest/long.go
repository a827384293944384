package daemontest

import (
	"slices"
	"testing"
)

// SkipIfShort leaves a costly test to "make test LONG=1". A harness calls it for all its tests, and
// names the few that always run.
func SkipIfShort(t testing.TB, except ...string) {
	t.Helper()
	if testing.Short() && !slices.Contains(except, t.Name()) {
		t.Skip("runs with LONG=1")
	}
}
