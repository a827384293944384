package policytest

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
)

// A policyMix changes the key "binds" of some accounts in every way, often from an outdated copy.
type policyMix struct {
	*Three
	random *rand.Rand
	values int // counts the changes, so that each has a new value

	followed string                    // the file of the first node
	copies   []adminapi.PolicyDocument // the policy after each step
	form     BrowsedPage               // the settings of the account "test", opened at an earlier step
	formSaw  string                    // the policy at that step
}

// A mixResult describes one change.
type mixResult struct {
	saw      string // the policy that the author knew
	account  string // whose key the author has set, if the change was applied
	warnings string
}

var mixAccounts = []string{"test", "otp", "slow", "quota"}

func bindsKey(account string) string { return "accounts." + account + ".binds" }

func TestNoChangeOfThePolicyIsLostSilently(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		const seed, rounds = 55, 4
		f := PrepareThree(t)
		f.Nodes[0].Opts.Node.Policy.Follow = true
		f.Start()
		m := &policyMix{Three: f, random: rand.New(rand.NewPCG(seed, 0)), values: 100, followed: string(f.Nodes[0].Opts.Policy)}
		m.copies = append(m.copies, m.current())
		m.openForm()
		ways := []func() mixResult{m.command, m.saveForm, m.applyFile, m.applyShownFile, m.rollBack, m.reload, m.restart, m.atOnce}
		for range rounds {
			for _, way := range m.random.Perm(len(ways)) {
				before := policytext.Keys(m.current().Document)
				result := ways[way]()
				m.copies = append(m.copies, m.current())
				saw, after := policytext.Keys(result.saw), policytext.Keys(m.current().Document)
				for _, account := range mixAccounts {
					key := bindsKey(account)
					if account == result.account {
						Want(t, fmt.Sprintf("%s after way %d", key, way), after[key], fmt.Sprint(m.values))
						continue
					}
					lost := after[key] != before[key] && saw[key] != before[key]
					if lost && !strings.Contains(result.warnings, key) {
						t.Fatalf("way %d changed %s from %q to %q; warnings: %s", way, key, before[key], after[key], result.warnings)
					}
				}
			}
		}
	})
}

// current returns the policy in force, when all nodes have it.
func (m *policyMix) current() adminapi.PolicyDocument {
	for _, s := range m.Nodes {
		s.Sync()
	}
	return Decoded[adminapi.PolicyDocument](m.Nodes[1], "/v1/policy")
}

func (m *policyMix) anyNode() *System { return m.Nodes[m.random.IntN(len(m.Nodes))] }

func (m *policyMix) anyCopy() adminapi.PolicyDocument { return m.copies[m.random.IntN(len(m.copies))] }

// edit gives an account a new value in a document.
func (m *policyMix) edit(doc string) (edited, account string) {
	m.values++
	account = mixAccounts[m.random.IntN(len(mixAccounts))]
	edited, err := policytext.Set(doc, policytext.Path{"accounts", account, "binds"}, fmt.Sprint(m.values))
	Want(m.Nodes[0].T, "error of the edit", err, nil)
	return edited, account
}

func (m *policyMix) command() mixResult {
	_, account := m.edit(m.followed)
	SetBinds(m.anyNode(), account, m.values)
	return mixResult{account: account}
}

// atOnce makes two changes on two nodes. Both must stay.
func (m *policyMix) atOnce() mixResult {
	saw := m.current().Document
	m.values += 2
	var editing sync.WaitGroup
	editing.Go(func() { SetBinds(m.Nodes[1], "test", m.values-1) })
	editing.Go(func() { SetBinds(m.Nodes[2], "otp", m.values) })
	editing.Wait()
	Want(m.Nodes[0].T, "the other node's value", policytext.Keys(m.current().Document)[bindsKey("test")], fmt.Sprint(m.values-1))
	return mixResult{saw: saw, account: "otp"}
}

func (m *policyMix) openForm() {
	s := m.Nodes[1]
	m.formSaw, m.form = m.current().Document, UserAt(s.T, s.HTTPAddr.String()).Browse(200, "/accounts/test/settings")
}

func (m *policyMix) saveForm() mixResult {
	defer m.openForm()
	m.values++
	if key := bindsKey("test"); policytext.Keys(m.formSaw)[key] != policytext.Keys(m.current().Document)[key] {
		m.form.Submit(http.StatusConflict, "Save", "set.binds", fmt.Sprint(m.values))
		return mixResult{}
	}
	m.form.Submit(http.StatusOK, "Save", "set.binds", fmt.Sprint(m.values))
	return mixResult{account: "test"}
}

func (m *policyMix) applyFile() mixResult {
	saw := m.anyCopy().Document
	doc, account := m.edit(saw)
	_, body := PostPolicy(m.anyNode(), adminapi.PolicyRequest{Document: doc}, http.StatusOK)
	return mixResult{saw, account, body}
}

// applyShownFile applies a file with a version line.
func (m *policyMix) applyShownFile() mixResult {
	saw := m.copies[max(len(m.copies)-1-m.random.IntN(3), 0)]
	doc, account := m.edit(policytext.VersionLine(saw.Version) + "\n" + saw.Document)
	if saw.Version != m.current().Version {
		PostPolicy(m.anyNode(), adminapi.PolicyRequest{Document: doc}, http.StatusConflict)
		return mixResult{}
	}
	PostPolicy(m.anyNode(), adminapi.PolicyRequest{Document: doc}, http.StatusOK)
	return mixResult{saw: saw.Document, account: account}
}

func (m *policyMix) rollBack() mixResult {
	to := m.anyCopy()
	_, body := PostPolicy(m.anyNode(), adminapi.PolicyRequest{Version: to.Version}, http.StatusOK)
	return mixResult{saw: to.Document, warnings: body}
}

// follow lets the first node read its file twice: as it is, and after an edit.
func (m *policyMix) follow(read func(*System)) mixResult {
	s, version := m.Nodes[0], m.current().Version
	read(s)
	Want(s.T, "version after reading the unchanged file", m.current().Version, version)
	result, logged := mixResult{saw: m.followed}, len(s.Logs.String())
	m.followed, result.account = m.edit(m.followed)
	read(s)
	result.warnings = s.Logs.String()[logged:]
	return result
}

func (m *policyMix) reload() mixResult {
	return m.follow(func(s *System) { ReloadWith(s, m.followed, true) })
}

func (m *policyMix) restart() mixResult {
	return m.follow(func(s *System) {
		s.Stop()
		s.Opts.Policy = []byte(m.followed)
		m.AwaitStart(s, s.StartLater())
		m.AwaitLeader()
	})
}
