package manual

import (
	"fmt"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

// No section has all the words of a sentence. The file has model-written questions, and messages of the console.
func TestMostSentencesFindTheirAnswers(t *testing.T) {
	t.Parallel()
	file, err := os.ReadFile("testdata/questions.tsv")
	if err != nil {
		t.Fatal(err)
	}
	const maxMisses = 12 // of 40; any edit of a page can move a hit by one place
	var misses []string
	for _, row := range strings.Split(strings.TrimSpace(string(file)), "\n")[1:] {
		cells := strings.Split(row, "\t")
		hits := search(cells[0], cells[1])
		var got []string
		for _, h := range hits[:min(len(hits), 3)] {
			got = append(got, path.Base(h.Page), path.Base(h.Page)+"#"+h.Anchor)
		}
		wanted := strings.Fields(cells[2])
		if !slices.ContainsFunc(got, func(place string) bool { return slices.Contains(wanted, place) }) {
			misses = append(misses, fmt.Sprintf("search for %q: got %v, want %v", cells[0], got, wanted))
		}
	}
	t.Log(strings.Join(misses, "\n"))
	if len(misses) > maxMisses {
		t.Errorf("%d searches missed, want at most %d", len(misses), maxMisses)
	}
}

func TestShortQueriesFindTheirSectionsFirst(t *testing.T) {
	t.Parallel()
	for query, want := range map[string][]string{
		"can't connect":   {symptoms},
		"create account":  {"daily.md#add-an-account"},
		"won't connect":   {symptoms},
		"doesn't connect": {symptoms},
		"can't start":     {symptoms},
		"won't start":     {symptoms},
		"为什么":             {"daily.md#why-is-an-account-throttled", "messages.md#why-a-message-waits"},
		"dlr":             {symptoms},
		"日志目录":            {"node.md#log"},
		"down":            {"runbook.md#node-down"}, // a stop word
	} {
		hits := search(query, languagesOf(query)[0])
		if len(hits) == 0 || !slices.Contains(want, hits[0].target) {
			t.Errorf("search for %q: got %+v, want %v first", query, hits, want)
		}
	}
}

func TestLiteralQueryFindsItsOwnText(t *testing.T) {
	t.Parallel()
	for _, query := range []string{
		"--force", "--yes", "--dry-run", "--from", "--to", "/api/sms/send", "${content}", "ref_reused", "send_fa",
		"The phone reached its limit of messages per hour", "预算已用完", "号段已暂停",
	} {
		if hits := search(query, languagesOf(query)[0]); len(hits) == 0 || hits[0].Match != query {
			t.Errorf("search for %q: got %+v, want that text marked in the first hit", query, hits[:min(len(hits), 1)])
		}
	}
}

// The Chinese headings of the settings have more words than the English ones, so they can match better.
func TestSectionIsListedInTheReadersLanguage(t *testing.T) {
	t.Parallel()
	for _, h := range search("tlv", "en") {
		if !strings.HasPrefix(h.Page, "en/") {
			t.Errorf("search for tlv in en lists %s#%s, want the English page", h.Page, h.Anchor)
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
