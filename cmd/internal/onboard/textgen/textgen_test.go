package textgen

import (
	"slices"
	"strings"
	"testing"
)

func TestInvalidTemplates(t *testing.T) {
	for _, templates := range [][]string{nil, {"a${unknown}"}, {"a${code"}} {
		if _, err := New(templates, 1); err == nil {
			t.Errorf("New(%q) succeeded, want an error", templates)
		}
	}
}

func TestEachNameHasVariedValues(t *testing.T) {
	for name := range forms {
		g, err := New([]string{"${" + name + "}"}, 1)
		if err != nil {
			t.Fatal(err)
		}
		values := slices.Compact(slices.Sorted(slices.Values(g.Strings(Options{Count: 500}))))
		if len(values) < 5 || values[0] == "" {
			t.Errorf("values of %s = %q, want at least 5 and no empty value", name, values)
		}
	}
}

func TestFrequenciesAndDirt(t *testing.T) {
	g, err := New(Lines("甲${code}，好。\r\n乙${name}。\n\n丙${address}\n"), 7)
	if err != nil {
		t.Fatal(err)
	}
	var previous []string
	for day := range 2 {
		clean := g.Strings(Options{Count: 20000, Day: day, Chatter: UsualChatter})
		if slices.Equal(clean, previous) {
			t.Error("two days have the same texts")
		}
		previous = clean
		counts, dirty := map[int]int{}, 0
		for i, text := range slices.Collect(g.Texts(Options{Count: 20000, Day: day, Chatter: UsualChatter, Dirt: 0.05})) {
			if text.Dirty == (text.Text == clean[i]) {
				t.Fatalf("the Dirty flag of %+v is wrong; the undamaged text is %q", text, clean[i])
			}
			if text.Template != Chatter && !strings.HasPrefix(text.Text, g.templates[text.Template].fixed[0]) {
				t.Fatalf("text %+v does not start with the fixed prefix of its template", text)
			}
			if counts[text.Template]++; text.Dirty {
				dirty++
			}
		}
		got := []int{counts[g.byRank[0]], counts[g.byRank[1]], counts[g.byRank[2]], counts[Chatter], dirty}
		for i, want := range []int{10690, 5345, 3563, 400, 1000} {
			if got[i] < want*85/100 || got[i] > want*115/100 {
				t.Errorf("got text counts %v, want about %d at index %d (0-2: per template, 3: no template, 4: damaged)", got, want, i)
			}
		}
	}
}
