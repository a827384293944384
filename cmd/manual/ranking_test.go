package manual

import (
	"fmt"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

// A tally judges many searches together. Any edit of a page can move a hit by one place, so a few may miss.
type tally struct {
	searches int
	misses   []string
}

// newTally fails the test at its end if more than one search, plus this percentage, has missed.
func newTally(t *testing.T, percent int) *tally {
	c := &tally{}
	t.Cleanup(func() {
		report := fmt.Sprintf("%d of %d searches missed:\n%s", len(c.misses), c.searches, strings.Join(c.misses, "\n"))
		allowed := 1 + c.searches*percent/100
		if len(c.misses) > allowed {
			t.Errorf("want at most %d misses, but %s", allowed, report)
		} else {
			t.Log(report)
		}
	})
	return c
}

// expect counts a search, which missed unless the places that it got include the wanted one.
func (c *tally) expect(query string, got []string, wanted ...string) {
	c.searches++
	isWanted := func(place string) bool { return slices.Contains(wanted, place) }
	if !slices.ContainsFunc(got, isWanted) {
		c.misses = append(c.misses, fmt.Sprintf("search for %q: got %v, want %v", query, got, wanted))
	}
}

// No section has all the words of a sentence. The file has model-written questions, and messages of the console.
func TestMostSentencesFindTheirAnswers(t *testing.T) {
	t.Parallel()
	file, err := os.ReadFile("testdata/questions.tsv")
	if err != nil {
		t.Fatal(err)
	}
	c := newTally(t, 40)
	for _, row := range strings.Split(strings.TrimSpace(string(file)), "\n")[1:] {
		cells := strings.Split(row, "\t")
		hits := search(cells[0], cells[1])
		var got []string
		for _, h := range hits[:min(len(hits), 3)] {
			got = append(got, path.Base(h.Page), path.Base(h.Page)+"#"+h.Anchor)
		}
		c.expect(cells[0], got, strings.Fields(cells[2])...)
	}
}

func TestShortQueriesFindTheirSectionsFirst(t *testing.T) {
	t.Parallel()
	for query, want := range map[string][]string{
		"can't connect":  {symptoms},
		"create account": {"daily.md#add-an-account"},
		"dlr":            {symptoms},
		"日志目录":           {"node.md#log"},
		"down":           {"runbook.md#node-down"}, // a stop word
	} {
		hits := search(query, languagesOf(query)[0])
		if len(hits) == 0 || !slices.Contains(want, hits[0].target) {
			t.Errorf("search for %q: got %+v, want %v first", query, hits, want)
		}
	}
}

func TestPartOfAWordFindsTheWord(t *testing.T) {
	t.Parallel()
	for query, want := range map[string]string{
		"prometh": "prometheus", "ding": "dingtalk", "throt": "throttl", "throt acc": "throttl", "钉钉 prometh": "prometheus",
		"auth":     "authentication", // The manual has "auth" as a word too.
		"NoLeader": "no leader", "talk": "dingtalk",
	} {
		hasWord := func(h hit) bool { return strings.Contains(strings.ToLower(h.Title+h.Match), want) }
		if hits := search(query, "en"); !slices.ContainsFunc(hits, hasWord) {
			t.Errorf("search for %q: got %+v, want a hit for %q", query, hits, want)
		}
	}
}

func TestAcronymAndItsPluralAreOneWord(t *testing.T) {
	t.Parallel()
	words := newVocabulary()
	words.add("DLRs of a DLR, over HTTPS or HTTP")
	if words.stemOf("dlrs") != words.stemOf("dlr") {
		t.Error("dlrs and dlr have different stems")
	}
	if words.stemOf("https") == words.stemOf("http") {
		t.Error("https and http have the same stem")
	}
}

func TestCommonWordsGiveNoHit(t *testing.T) {
	t.Parallel()
	for _, query := range []string{
		"how do I bake a chocolate cake", "is there a time when my puppy can eat cake", "how do I", "what is it",
		"怎么做生日蛋糕", "我家的猫不爱吃鱼怎么办",
	} {
		if hits := search(query, languagesOf(query)[0]); len(hits) > 0 {
			t.Errorf("search for %q: got %+v, want no hit", query, hits)
		}
	}
}

func TestNumbersOfAPastedMessageCostNoHit(t *testing.T) {
	t.Parallel()
	const query = "pumping 13987654321 2031-07-19 0000987123 55512 98765"
	if got := firstSections(query, "en"); !slices.Contains(got, "costs.md#sms-pumping") {
		t.Errorf("search for %q: the first hits are %v, want the section on SMS pumping", query, got)
	}
}

// More hits would push the table of tasks off the screen.
func TestSearchShowsFewHits(t *testing.T) {
	t.Parallel()
	for _, query := range []string{"message", "短信", "ESME_RSYSERR err 021 the node cannot send a message"} {
		if hits := search(query, languagesOf(query)[0]); len(hits) != 5 {
			t.Errorf("search for %q: got %d hits, want 5", query, len(hits))
		}
	}
}

// BenchmarkIndex measures what the first search does besides searching.
func BenchmarkIndex(b *testing.B) {
	pages()
	b.ReportAllocs()
	for b.Loop() {
		newIndex()
	}
}
