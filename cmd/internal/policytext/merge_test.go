package policytext

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func TestMerge(t *testing.T) {
	lines := func(words string) string { return strings.ReplaceAll(words, " ", "\n") }
	for _, tt := range []struct {
		base, mine, theirs, want string
		line                     int
	}{
		{"a b c d ", "A b c d ", "a b c D ", "A b c D ", 0},
		{"a b c", "a b c d", "b c", "b c d ", 0},
		{"a b c ", "a B c ", "a B c ", "a B c ", 0},
		{"a b c ", "a b c ", "x a c ", "x a c ", 0},
		{"a b c ", "a X c ", "a Y c ", "a < X = Y > c ", 2},
		{"a b ", "a b X ", "a b Y ", "a b < X = Y > ", 3},
		{"a b c ", "a c ", "a b Y c ", "a < = b Y > c ", 2}, // Y may belong to the removed entry.
		{"", "X ", "Y ", "< X = Y > ", 1},
	} {
		got, line := Merge(lines(tt.base), Side{"mine", lines(tt.mine)}, Side{"theirs", lines(tt.theirs)})
		got = strings.NewReplacer("<<<<<<< mine", "<", "=======", "=", ">>>>>>> theirs", ">").Replace(got)
		if got != lines(tt.want) || line != tt.line {
			t.Errorf("Merge(%q, %q, %q) = %q, line %d; want %q, line %d", tt.base, tt.mine, tt.theirs, got, line, lines(tt.want), tt.line)
		}
	}
}

func TestMergeLosesNoNewLine(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	edit := func(base []string, name string) (text string, added []string) {
		lines := slices.Clone(base)
		for i := range random.IntN(4) {
			at := random.IntN(len(lines))
			lines = slices.Replace(lines, at, at+random.IntN(2), fmt.Sprintln(name, i))
		}
		return strings.Join(lines, ""), slices.DeleteFunc(lines, func(l string) bool { return !strings.HasPrefix(l, name) })
	}
	for range 1000 {
		var lines []string
		for range 30 {
			lines = append(lines, fmt.Sprintln(random.IntN(20)))
		}
		base := strings.Join(lines, "")
		mine, myLines := edit(lines, "mine")
		theirs, theirLines := edit(lines, "theirs")
		if alone, _ := Merge(base, Side{Text: base}, Side{Text: theirs}); alone != theirs {
			t.Fatalf("Merge of %q with only the edit %q = %q", base, theirs, alone)
		}
		merged, _ := Merge(base, Side{Text: mine}, Side{Text: theirs})
		for _, line := range slices.Concat(myLines, theirLines) {
			if strings.Count(merged, line) != 1 {
				t.Fatalf("Merge(%q, %q, %q) = %q, want %q once", base, mine, theirs, merged, line)
			}
		}
	}
}

func TestMergeMovesNoChangeToAnotherEntry(t *testing.T) {
	for _, indent := range []string{"", "  "} {
		account := func(id, rate, quota string) string {
			return fmt.Sprintf("%[1]s- system_id: %[2]s\n%[1]s  rate: %[3]s\n%[1]s  binds: 5\n%[1]s  window: 9\n%[1]s  daily_quota: %[4]s\n", indent, id, rate, quota)
		}
		a, b := account("a", "1", "100"), account("b", "2", "100")
		for name, tt := range map[string]struct{ mine, theirs, want string }{ // Without want, a conflict.
			"b is removed":  {a + account("b", "2", "7"), account("a", "3", "100"), ""},
			"b is replaced": {a + account("b", "2", "7"), a + account("c", "2", "100"), ""},
			"c follows a":   {account("a", "1", "7") + b, account("a", "3", "100") + account("c", "4", "100") + b, ""},
			"other keys":    {account("a", "1", "7") + b, account("a", "3", "100") + b, account("a", "3", "7") + b},
			"other entries": {account("a", "1", "7") + b, a + b + account("c", "4", "100"), account("a", "1", "7") + b + account("c", "4", "100")},
		} {
			const key = "accounts:\n"
			got, line := Merge(key+a+b, Side{Text: key + tt.mine}, Side{Text: key + tt.theirs})
			if isConflict := line > 0; isConflict != (tt.want == "") || !isConflict && got != key+tt.want {
				t.Errorf("%s: the conflict is at line %d of\n%s", name, line, got)
			}
		}
	}
}
