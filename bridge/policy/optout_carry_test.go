package policy

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/state/statetest"
)

func carry(t *testing.T, current *Current, edit Edit, isCommitted bool) {
	t.Helper()
	commands, err := edit.CarryOptOuts(current.node.Store, isCommitted)
	if err != nil {
		t.Fatal(err)
	}
	for _, cmd := range commands {
		if _, err := current.node.Commit(t.Context(), cmd); err != nil {
			t.Fatal(err)
		}
	}
}

func changePolicy(t *testing.T, current *Current, next *Policy, isRollback bool) {
	t.Helper()
	edit := Edit{current.Load().Doc, next.Doc, isRollback}
	carry(t, current, edit, false)
	current.inForce.Store(next)
	carry(t, current, edit, true)
}

// siteOf compiles words: "A" is a signature, "A>B" a former one, and "shop=A" an account with its sign_name, which may be empty.
// "ops=A,B" is an account with a list of signatures.
func siteOf(t *testing.T, words string) *Policy {
	var signatures, former, accounts []string
	for word := range strings.FieldsSeq(words) {
		if name, use, isFormer := strings.Cut(word, ">"); isFormer {
			former = append(former, fmt.Sprintf("{name: %s, use: %s}", name, use))
		} else if id, name, isAccount := strings.Cut(word, "="); isAccount {
			setting := fmt.Sprintf("sign_name: %q", name)
			if strings.Contains(name, ",") {
				setting = "signatures: [" + name + "]"
			}
			accounts = append(accounts, fmt.Sprintf(`{system_id: %s, password_hash: "HASH", %s}`, id, setting))
		} else {
			signatures = append(signatures, word)
		}
	}
	return compileText(t, fmt.Sprintf("signatures: [%s]\nformer_signatures: [%s]\naccounts: [%s]\nroutes: [{name: main}]\n"+
		"templates: [{code: SMS_1, class: promotion, text: 特价。拒收请回复R}]\n",
		strings.Join(signatures, ", "), strings.Join(former, ", "), strings.Join(accounts, ", ")))
}

// stoppedSignatures returns the signatures of the policy in force that signersPhone has opted out of.
func stoppedSignatures(t *testing.T, current *Current) string {
	doc := current.Load().Doc
	return strings.Join(slices.DeleteFunc(slices.Clone(doc.Signatures), func(signature string) bool {
		list, err := SignatureOptOuts(current.node.Store, doc, signature, signersPhone)
		if err != nil {
			t.Fatal(err)
		}
		return len(list) == 0
	}), " ")
}

// optOutUnder stores an opt-out as 0.27.0 did, with a link to the signature A alone.
func optOutUnder(t *testing.T, first *Policy, account string) *Current {
	current, _ := signersOf(t, statetest.NewNode(t))
	commitChoices(t, current, choiceAt(time.Now(), account, true, "A"))
	current.inForce.Store(first)
	return current
}

func TestOptOutsFollowOnlyTheirOwnSender(t *testing.T) {
	const two, merged = "A B shop=A club=B", "B A>B shop=B club=B"
	for _, tt := range []struct {
		name, account string
		versions      []string // "!" begins a rollback
		want          string
	}{
		{"a rename", "shop", []string{two, "C B shop=C club=B"}, "C"},
		{"a rename to an unused signature", "shop", []string{"A B C shop=A club=B", "C B shop=C club=B"}, "C"},
		{"a rename after the account has gone", "gone", []string{two, "C B shop=C club=B"}, "C"},
		{"the rollback of a replacement", "shop", []string{"A Z>A shop=A", "!Z shop=Z"}, "Z"},
		{"a file with both names", "shop", []string{"A shop=A", "B A>B shop=B", "A B shop=B"}, "A B"},
		{"a file in which one account keeps the old name", "shop", []string{"A shop=A", "B A>B shop=B", "A B shop=B test=A"}, "A B"},
		{"a customer leaves", "shop", []string{two, "B shop=B club=B"}, ""},
		{"a customer leaves, and the other signs its texts", "shop", []string{"A B shop=A club=", "B shop=B club="}, ""},
		{"the same by a rollback", "shop", []string{"A B shop=A test=A club=", "!B test= club="}, ""},
		{"a rename beside an account that signs its texts", "shop", []string{"A B shop=A club=", "C B shop=C club="}, "C"},
		{"a customer leaves during a replacement", "shop", []string{two, "C B>C shop=C club=C"}, ""},
		{"a customer leaves during a rollback", "shop", []string{"A C B>C shop=A club=C", "!B shop=B club=B"}, ""},
		{"a rollback undoes a wrong replacement", "gone", []string{"A B club=B", "B A>B club=B", "!A B club=B"}, "A"},
		{"the earlier file undoes it", "shop", []string{two, merged, two}, "A"},
		{"the same for a removed account", "gone", []string{two, merged, two}, "A"},
		{"the same for an account that signs its texts", "shop", []string{"A B shop= club=B", "B A>B shop= club=B", "A B shop= club=B"}, "A"},
		{"the same if that account has gone", "gone", []string{"A B any= club=B", "B A>B any= club=B", "A B any= club=B"}, "A"},
		{"a file with both names, after the account has gone", "gone", []string{"A shop=A", "B A>B shop=B", "A B shop=B"}, "A B"},
		{"a file corrects a wrong replacement", "shop", []string{two, merged, "C B A>C shop=C club=B"}, "C"},
		{"the same after the account has gone", "gone", []string{two, merged, "C B A>C shop=C club=B"}, "C"},
		{"a customer leaves, and another comes", "shop", []string{two + " ops=A,B", "C B new=C club=B ops=C,B"}, ""},
		{"two renames at once", "shop", []string{two + " ops=A,B", "C D shop=C club=D ops=C,D"}, "C"},
		{"a rename in a list", "shop", []string{"A B shop=A,B", "C B shop=C,B"}, "C"},
		{"a rename with a new twin", "shop", []string{two, "C B shop=C twin=C club=B"}, "C"},
		{"a wrong rename is undone", "shop", []string{two, "C shop=C club=C", "!" + two}, "A"},
	} {
		current := optOutUnder(t, siteOf(t, tt.versions[0]), tt.account)
		for _, version := range tt.versions[1:] {
			words, isRollback := strings.CutPrefix(version, "!")
			changePolicy(t, current, siteOf(t, words), isRollback)
		}
		if got := stoppedSignatures(t, current); got != tt.want {
			t.Errorf("%s: stopped signatures = %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestCopiesBeforeTheCommitStopNoOtherSender(t *testing.T) {
	for _, tt := range []struct{ old, next, ifFailed, atCommit string }{
		{"A B shop=A club=B", "C B shop=C club=B", "A", "C"},
		{"A C shop=A twin=A", "C shop=C twin=C", "A C", "C"}, // Both accounts are stopped anyway.
		{"B A>B shop=B any=", "B shop=B any=", "B", "B"},
		{"A B C shop=A club=B", "C B shop=C club=B", "A", ""},
	} {
		old, next := siteOf(t, tt.old), siteOf(t, tt.next)
		current := optOutUnder(t, old, "shop")
		carry(t, current, Edit{Old: old.Doc, Next: next.Doc}, false)
		ifFailed := stoppedSignatures(t, current)
		current.inForce.Store(next)
		if atCommit := stoppedSignatures(t, current); ifFailed != tt.ifFailed || atCommit != tt.atCommit {
			t.Errorf("%s to %s: stopped are %q after a failure and %q at the commit, want %q and %q", tt.old, tt.next, ifFailed, atCommit, tt.ifFailed, tt.atCommit)
		}
		carry(t, current, Edit{Old: old.Doc, Next: next.Doc}, true)
		if got := stoppedSignatures(t, current); got != next.Doc.Signatures[0] {
			t.Errorf("%s to %s: stopped signatures = %q after the commit, want the first", tt.old, tt.next, got)
		}
	}
}

func TestOptOutBetweenTheCopyAndTheCommitFollowsToo(t *testing.T) {
	current, _ := signersOf(t, statetest.NewNode(t))
	old, next := siteOf(t, "A shop=A"), siteOf(t, "B shop=B")
	current.inForce.Store(old)
	edit := Edit{Old: old.Doc, Next: next.Doc}
	carry(t, current, edit, false)
	commitChoices(t, current, choiceAt(time.Now(), "shop", true, "A"))
	current.inForce.Store(next)
	carry(t, current, edit, true)
	if got := stoppedSignatures(t, current); got != "B" {
		t.Errorf("stopped signatures = %q, want B", got)
	}
}
