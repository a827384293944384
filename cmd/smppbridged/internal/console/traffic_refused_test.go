package console

import (
	"encoding/json"
	"errors"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/observe/refusal"
	"smppbridge/bridge/state/statetest"
	"smppbridge/cluster/gather"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/adminapi/refusalcount"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs"
	"smppbridge/store"
)

// A refusalRig is a request whose admin API counts the messages of a journal and the refusals of a
// tally.
type refusalRig struct {
	*request
	tally   *refusalcount.Tally
	members []string // other nodes, which are silent
	counts  atomic.Int32
}

func newRefusalRig(t *testing.T, endings map[store.Ending]int) *refusalRig {
	now := time.Date(2026, 1, 15, 10, 12, 40, 0, configs.ChinaTime)
	var messages []store.Step
	for ending, n := range endings {
		messages = append(messages, slices.Repeat([]store.Step{{AcceptedAt: now.Add(-time.Minute).UnixMilli(), Ending: ending, Err: "000"}}, n)...)
	}
	rig := &refusalRig{}
	rig.request, _ = trafficRequest(t, now, messages)
	nodes := gather.Nodes{Transport: new(statetest.Cluster), Self: "a", Members: func() []string { return rig.members }}
	rig.tally = refusalcount.New(nodes, func(string) bool { return true }, func() time.Time { return now })
	if err := rig.tally.Load(func(func(string, string, time.Time)) error { return nil }); err != nil {
		t.Fatal(err)
	}
	mux := http.NewServeMux()
	mux.Handle("/", rig.console.cfg.API)
	mux.HandleFunc(adminapi.CountRefused.Pattern, func(w http.ResponseWriter, r *http.Request) {
		rig.counts.Add(1)
		var q refusalcount.Query
		decodeErr := json.NewDecoder(r.Body).Decode(&q)
		counts, err := rig.tally.Count(r.Context(), q, journal.ScopeOf(r.Context()))
		if err := errors.Join(decodeErr, err, json.NewEncoder(w).Encode(counts)); err != nil {
			t.Error(err)
		}
	})
	rig.console.cfg.API = mux
	return rig
}

func (rig *refusalRig) refuseSubmits(n int, account, reason string) {
	for range n {
		rig.tally.Add(account, reason, rig.now.Add(-10*time.Minute))
	}
}

// figuresOn returns the large numbers of a page, such as "accepted=3 delivered=3".
func figuresOn(html string) string {
	var figures []string
	for _, m := range regexp.MustCompile(`data-figure="(\w+)".*?</dt><dd[^>]*>(?:<a[^>]*>)?([^<]*)`).FindAllStringSubmatch(html, -1) {
		figures = append(figures, m[1]+"="+m[2])
	}
	return strings.Join(figures, " ")
}

// tableRow returns the cells of the row with this label.
func tableRow(html, label string) string {
	_, row, _ := strings.Cut(html, `<th scope="row">`+label+"</th>")
	row, _, _ = strings.Cut(row, "</tr>")
	return strings.Join(strings.Fields(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(row, " ")), " ")
}

func TestFiguresAddUpWithoutTheRefusals(t *testing.T) {
	for _, c := range []struct {
		endings             map[store.Ending]int
		figures, row, share string
	}{
		{map[store.Ending]int{store.EndDelivered: 16, store.EndRejected: 5, store.EndExpired: 3, store.EndUnknown: 4, store.EndDeleted: 2, 0: 1},
			"accepted=31 delivered=16 failed=8 unknown=4 cancelled=2 open=1 refused=201", "31 16 8 4 2 1 0", "rate 57.1%"},
		{map[store.Ending]int{store.EndDelivered: 2500, store.EndRejected: 1},
			"accepted=2,501 delivered=2,500 failed=1 open=0 refused=201", "2,501 2,500 1 0 0", "rate 99.9%"},
		{nil, "accepted=0 delivered=0 failed=0 open=0 refused=201", "0 0 0 0 0", "rate –"},
	} {
		rig := newRefusalRig(t, c.endings)
		rig.refuseSubmits(201, "lis", "no_template")
		html := trafficHTML(t, rig.request)
		if got := figuresOn(html); got != c.figures || !strings.Contains(html, c.share) {
			t.Errorf("figures = %s, want %s and the delivery %s", got, c.figures, c.share)
		}
		if got, refused := tableRow(html, "10:08–10:13"), tableRow(html, "09:58–10:03"); got != c.row || !strings.HasSuffix(refused, " 0 201") {
			t.Errorf("rows of the table = %q and %q, want %q and 201 refusals", got, refused, c.row)
		}
		if !regexp.MustCompile(`class="f-x" d="M492 406.0v\d`).MatchString(html) {
			t.Errorf("the refusals do not hang below the axis at 10:02:\n%s", html)
		}
	}
}

func TestOnlyLostRefusalsAreRed(t *testing.T) {
	rig := newRefusalRig(t, nil)
	for _, reason := range refusal.All() {
		rig.refuseSubmits(1, reason.Name, reason.Name)
	}
	for _, reason := range refusal.All() {
		rig.caller.Accounts = []string{reason.Name}
		html, lost := trafficHTML(t, rig.request), refusalcount.ClassOf(reason.Name) == refusalcount.Lost
		for _, red := range []string{`<dd class="bad"><a href="#reasons">1<`, `class="f-x" d="M492`, "badge bad"} {
			if strings.Contains(html, red) != lost {
				t.Errorf("%s: the page has %s = %t, want %t", reason.Name, red, !lost, lost)
			}
		}
		list := "/accounts/" + reason.Name + "/refused?before=2026-01-15T10%3A13&amp;reason=" + reason.Name + "&amp;since=2026-01-15T09%3A13"
		if !strings.Contains(html, list) || strings.Contains(html, "traffic.") {
			t.Errorf("%s: the reasons do not link to %s, or lack a word:\n%s", reason.Name, list, html)
		}
	}
}

func TestRefusalsSayWhatIsNotKnown(t *testing.T) {
	for _, c := range []struct {
		name, query string
		refusals    int
		change      func(*refusalRig)
		want, note  string
	}{
		{"none", "", 0, func(*refusalRig) {}, "0", "attempts, not in the sum"},
		{"a silent node", "", 3, func(rig *refusalRig) { rig.members = []string{"b"} }, "at least 3", "not counted: b."},
		{"only a silent node could know", "", 0, func(rig *refusalRig) { rig.members = []string{"b"} }, "–", "not known whether"},
		{"dropped", "", 3, func(rig *refusalRig) { rig.tally.Dropped("lis", rig.now) }, "at least 3", "were dropped"},
		{"dropped earlier", "", 3, func(rig *refusalRig) { rig.tally.Dropped("lis", rig.now.Add(-2*time.Hour)) }, "3", ""},
		{"all kept", "period=week", 3, func(*refusalRig) {}, "3", ""},
		{"partly kept", "period=month", 3, func(*refusalRig) {}, "at least 3", "kept for 7 days"},
		{"not kept", "period=last_month", 3, func(*refusalRig) {}, "–", "kept for 7 days"},
		{"the count fails", "", 3, func(rig *refusalRig) { rig.request, _ = trafficRequest(t, rig.now, nil) }, "–", "could not be counted"},
	} {
		rig := newRefusalRig(t, nil)
		rig.refuseSubmits(c.refusals, "lis", "no_template")
		c.change(rig)
		rig.URL.RawQuery = c.query
		html := trafficHTML(t, rig.request)
		if got := figuresOn(html); !strings.HasSuffix(got, "refused="+c.want) || !strings.Contains(html, c.note) {
			t.Errorf("%s: figures = %s, want refused=%s and the note %q", c.name, got, c.want, c.note)
		}
		if old, kept := tableRow(html, "01-08"), tableRow(html, "01-09"); c.name == "partly kept" && old+" | "+kept != "0 0 0 0 – | 0 0 0 0 0" {
			t.Errorf("rows of a day that is not kept and of one that is = %q and %q", old, kept)
		}
	}
}

// The viewers share the cache, and an unlimited user fills it first.
func TestOtherAccountsLeaveNoTraceInTheTraffic(t *testing.T) {
	var pages []string
	for _, flood := range []bool{false, true} {
		rig := newRefusalRig(t, nil)
		rig.refuseSubmits(3, "lis", "no_template")
		if flood {
			rig.refuseSubmits(5000, "oa", "no_template")
			rig.tally.Dropped("oa", rig.now)
			if all := rig.recentRefusals(""); all.Of("lis").AtLeast || !all.Of("oa").AtLeast || !all.Total.AtLeast || all.Total.Lost != 5003 {
				t.Errorf("refusals of all accounts = %+v; want 5003, and only those of oa incomplete", all)
			}
		}
		rig.caller.Accounts = []string{"lis"}
		pages = append(pages, trafficHTML(t, rig.request))
	}
	if pages[0] != pages[1] {
		t.Errorf("another account changes the page from\n%s\nto\n%s", pages[0], pages[1])
	}
}

func TestPageDoesNotAskASilentNode(t *testing.T) {
	rig := newRefusalRig(t, nil)
	rig.members = []string{"b"}
	if got := rig.recentRefusals("").Unanswered; len(got) != 1 || got[0].Error != "the node is silent" {
		t.Errorf("unanswered = %v, want b, because it is silent", got)
	}
}

func TestViewersShareOneCountOfRefusals(t *testing.T) {
	rig := newRefusalRig(t, nil)
	var viewers sync.WaitGroup
	for i := range 20 {
		viewer := *rig.request
		viewer.now = rig.now.Add(time.Duration(i) * time.Millisecond)
		if i%2 == 0 {
			viewer.words, viewer.caller.Role = wording.Languages()["zh"], adminapi.Operate
		}
		viewers.Go(func() {
			viewer.recentRefusals("")
			trafficOf(t, &viewer)
		})
	}
	if viewers.Wait(); rig.counts.Load() != 1 {
		t.Errorf("20 viewers cause %d counts, want 1", rig.counts.Load())
	}
	rig.refuseSubmits(1, "lis", "rate")
	if rig.now = rig.now.Add(statusInterval); rig.recentRefusals("").Total.Retried != 1 {
		t.Error("the next update of the page lacks a new refusal")
	}
}
