package releasedtest

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	webhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/internal/cmpp"
	"smppbridge/smpp"
)

var seed = flag.Uint64("seed", 1, "seed of the traffic")

func TestBehaviour(t *testing.T) {
	compared := slices.DeleteFunc(releases(t), func(b build) bool { return b.version < firstCompared })
	t.Parallel()
	cases := newTraffic(*seed)
	before, after := make([]*run, len(compared)), make([]*run, len(compared))
	played := t.Run("play", func(t *testing.T) {
		for i, old := range compared {
			t.Run(old.commit, func(t *testing.T) {
				t.Parallel()
				before[i] = play(t, old, old.version, cases)
				metrics := before[i].metrics()
				before[i].stop(os.Kill)
				after[i] = play(t, workingTree(), old.version, cases)
				compareMetrics(t, old, metrics, after[i].node)
			})
		}
	})
	if !played && (slices.Contains(before, nil) || slices.Contains(after, nil)) {
		return
	}
	list := newIntendedList(t, compared)
	for i := range compared {
		compare(t, before[i], after[i], before[len(before)-1], list)
	}
	list.wantDocumented(t)
}

// A client speaks one protocol. It adds all that it sees to the record.
type client interface {
	submit(c *testCase, step string)
	query(c *testCase, step string)
	cancel(c *testCase)
}

// A run is the traffic on one node.
type run struct {
	*node
	got     *record
	cases   []*testCase
	clients map[*account]client
	forms   map[string]string // by account: its bind's response, and the characters of its message_ids
}

// play runs a build with the policy and the cases that a release of this cluster version understands.
func play(t *testing.T, b build, version int, cases []*testCase) *run {
	t.Helper()
	r := &run{got: newRecord(), clients: map[*account]client{}, forms: map[string]string{}}
	r.cases = slices.DeleteFunc(slices.Clone(cases), func(c *testCase) bool { return !c.account.existsAt(version) })
	var key atomic.Pointer[webhooks.Webhook]
	receiver := httptest.NewServer(webhookReceiver(r.got, key.Load))
	t.Cleanup(receiver.Close)
	r.node = newNode(t, version, strings.ReplaceAll(policyAt(t, version), "WEBHOOK", receiver.URL))
	r.start(b)
	verifier, err := webhooks.NewWebhook(regexp.MustCompile(`whsec_\S+`).FindString(r.smppctl("key", "new", "webhook")))
	must(t, err)
	key.Store(verifier)
	r.prepare()

	r.round(func(to client, c *testCase) {
		to.submit(c, "submit")
		if c.cancelled {
			r.addTimes(c, r.got)
			to.query(c, "query while it waits")
			to.cancel(c)
		}
	})
	r.round(func(to client, c *testCase) {
		if c.reply != "" {
			if _, err := r.sim.Receive(aliyunsim.SmsUp{Phone: c.to, Content: c.reply, DestCode: destCode}); err != nil {
				t.Error(err)
			}
		}
		if c.alwaysCompared() || c.repeated {
			to.query(c, "query at the end")
		}
	})
	r.round(func(to client, c *testCase) {
		if c.repeated {
			to.submit(c, "repeated submit")
		}
	})
	r.got.addLedger(r.sim.Ledger())
	r.addFormsOfIDs()
	return r
}

func policyAt(t *testing.T, version int) string {
	t.Helper()
	policy := workingTree().file(t, "cmd/internal/e2e/releasedtest/testdata/policy.yaml")
	codes := slices.DeleteFunc(regexp.MustCompile(`SMS_\w+`).FindAllString(policy, -1), func(code string) bool { return code == "SMS_ANY" })
	if version >= firstWithCMPP {
		policy += dialectKeys
	}
	policy += "accounts:\n"
	for _, a := range accounts {
		keys := a.keys
		if !strings.Contains(keys, "templates:") {
			keys = "templates: [" + strings.Join(codes, ", ") + "], " + keys
		}
		if a.existsAt(version) {
			policy += fmt.Sprintf("  - {system_id: %q, %s, %s}\n", a.name, commonKeys, keys)
		}
	}
	return policy
}

// prepare connects the clients, and sets the opt-outs and the provider's failures.
func (r *run) prepare() {
	var faults aliyunsim.Faults
	optOuts := map[string][]string{}
	for _, c := range r.cases {
		if r.clients[c.account] == nil {
			r.clients[c.account] = r.connect(c.account)
		}
		switch {
		case c.optedOut:
			optOuts[c.account.name] = append(optOuts[c.account.name], c.to)
		case strings.HasPrefix(c.failure, "isv."):
			faults = append(faults, aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Suffix: c.to, Code: c.failure})
		case c.failure != "":
			faults = append(faults, aliyunsim.Fault{Kind: aliyunsim.FaultReportFail, Suffix: c.to, Code: c.failure})
		}
	}
	must(r.t, r.sim.SetFaults(faults))
	for account, phones := range optOuts {
		body, err := json.Marshal(map[string]any{"account": account, "add": phones})
		must(r.t, err)
		r.admin("POST", "/v1/optouts", string(body))
	}
}

func (r *run) connect(a *account) client {
	bind, version := smpp.Transceiver, byte(0x34)
	switch a.protocol {
	case httpAPI, dialect:
		return apiClient{"http://" + r.api, a.name, r.got}
	case cmpp2:
		return dialCMPP(r.node, a.name, cmpp.V2, r.got)
	case cmpp3:
		return dialCMPP(r.node, a.name, cmpp.V3, r.got)
	case smpp33:
		version = 0x33
		fallthrough
	case pair34:
		bind = smpp.Transmitter
		dialSMPP(r.node, a.name, smpp.Receiver, version, r.got)
	}
	e := dialSMPP(r.node, a.name, bind, version, r.got)
	r.forms[a.name] = e.bound.String()
	return smppClient{e, r.got}
}

// round lets all clients take a step in each of their cases, and waits for the consequences.
func (r *run) round(step func(client, *testCase)) {
	r.t.Helper()
	var all sync.WaitGroup
	for a, to := range r.clients {
		all.Go(func() {
			for _, c := range r.cases {
				if c.account == a {
					step(to, c)
				}
			}
		})
	}
	all.Wait()
	r.settle()
}

// addFormsOfIDs tells decimal message_ids from hexadecimal ones: among 16 in a row, only the
// latter have a letter.
func (r *run) addFormsOfIDs() {
	for a, to := range r.clients {
		if e, ok := to.(smppClient); ok && (a.name == "plain" || a.protocol == smpp33 || strings.Contains(a.keys, "message_id")) {
			var ids string
			for i := range 16 {
				ids += e.ask(&smpp.SubmitSM{DestinationAddr: fmt.Sprint(13700000000 + i), ShortMessage: "Login a, fee 5"}).id()
			}
			r.forms[a.name] += fmt.Sprint(", letters in message_ids: ", strings.ContainsAny(ids, "abcdef"), strings.ContainsAny(ids, "ABCDEF"))
		}
	}
}

// An outcome is what the builds did with one case.
type outcome struct {
	*testCase
	old, now facts
	latest   facts // of the newest release
}

// differences returns one differing fact of each kind.
func (o outcome) differences() map[kind]fact {
	if o.old.sent() != "" && o.now.sent() == "" {
		return map[kind]fact{notSent: {kind: otherContent}}
	}
	found := map[kind]fact{}
	for f, value := range o.old {
		if earlier, ok := found[f.kind]; o.now[f] != value && (!ok || f.name < earlier.name) {
			found[f.kind] = f
		}
	}
	return found
}

// A finding is a kind of difference, with its count and its first example.
type finding struct {
	count   int
	example string
	allowed bool
}

// compare prints the kinds of difference. It fails the test for those that are not intended.
func compare(t *testing.T, old, now, latest *run, list *intendedList) {
	t.Helper()
	commit := old.build.commit
	findings := map[string]*finding{}
	add := func(title string, allowed bool, o outcome, f fact) {
		if findings[title] == nil {
			example := fmt.Sprintf("%v\n    %s: %s %s\n    now: %s %s", o.testCase, commit, f.name, cmp.Or(o.old[f], "nothing"), f.name, cmp.Or(o.now[f], "nothing"))
			findings[title] = &finding{example: example, allowed: allowed}
		}
		findings[title].count++
	}
	var outcomes []outcome
	sentBy := map[*account]int{}
	for _, c := range old.cases {
		o := outcome{c, old.got.factsOf(c.number), now.got.factsOf(c.number), latest.got.factsOf(c.number)}
		if o.old.sent() == "" && !c.alwaysCompared() {
			if o.now.sent() != "" {
				add("refused before, but sent now (always allowed)", true, o, fact{kind: otherContent})
			}
			continue
		}
		outcomes = append(outcomes, o)
		sentBy[c.account]++
		for k, f := range o.differences() {
			if reason := list.reasonFor(commit, k, o); reason != "" {
				add(fmt.Sprintf("%s (intended: %s)", k, reason), true, o, f)
			} else {
				add(string(k), false, o, f)
			}
		}
	}
	t.Logf("against %s: %d of %d cases must stay the same", commit, len(outcomes), len(old.cases))
	for _, title := range slices.Sorted(maps.Keys(findings)) {
		if f := findings[title]; f.allowed {
			t.Logf("%d × %s\n    %s", f.count, title, f.example)
		} else {
			t.Errorf("BROKEN against %s: %d × %s\n    %s", commit, f.count, title, f.example)
		}
	}
	list.wantNarrow(t, outcomes)
	for a := range old.clients {
		if sentBy[a] < 10 {
			t.Errorf("%s sent only %d cases of the account %s, so they prove too little", commit, sentBy[a], a.name)
		}
		if old.forms[a.name] != now.forms[a.name] {
			t.Errorf("BROKEN against %s: the account %s had %s, and now has %s", commit, a.name, old.forms[a.name], now.forms[a.name])
		}
	}
	if before, after := old.got.factsOf(stray), now.got.factsOf(stray); !maps.Equal(before, after) {
		t.Errorf("BROKEN against %s: for phones of no case, there was %v, and now is %v", commit, before, after)
	}
}
