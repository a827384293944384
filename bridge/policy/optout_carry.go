package policy

import (
	"cmp"
	"iter"
	"maps"
	"slices"

	"smppbridge/configs"
	"smppbridge/store"
)

// An Edit is a change of the policy. It can take a name from a signature, by renaming the signature or by dropping
// an entry of former_signatures. That name's opt-outs must then be linked to the signature itself.
type Edit struct {
	Old, Next  *configs.Policy
	IsRollback bool
}

// CarryOptOuts returns the commands that store the missing links. Until the edit is committed, it can still
// fail, so they lack the links that would stop another sender under the old policy.
func (e Edit) CarryOptOuts(st *store.Store, isCommitted bool) (commands []*store.Put, _ error) {
	had := signaturesByAccount(e.Old)
	has := signaturesByAccount(e.Next)
	isUsed := signaturesInUse(e.Next, has)
	var choices []OptOutChoice
	for name, signature := range e.lostNames(had, has) {
		if !isCommitted && wouldStopOthers(e.Old, name, signature) {
			continue
		}
		successor := cmp.Or(e.Next.SignatureReplacements()[name], name)
		isListed := slices.Contains(e.Next.Signatures, successor)
		for o, err := range linkedOptOuts(st, name+"\x00", "") {
			if err != nil {
				return nil, err
			}
			// If the edit separates two senders, each keeps only its own opt-outs.
			usual, exists := has[o.Account]
			separates := isListed || slices.Contains(had[o.Account], name)
			hasMoved := slices.Contains(usual, signature) && !slices.Contains(usual, successor)
			if (exists || isUsed[successor]) && separates && !hasMoved {
				continue
			}
			// The link keeps its time, so a later opt-in still lifts it.
			_, _, by := ParseOptOutChoice(o.link.Value)
			choices = append(choices, OptOutChoice{
				Key: OptOutKey(o.Account, o.Phone), Out: true, At: chosenAt(o.link), By: by, Signatures: []string{signature},
			})
		}
	}
	slices.SortFunc(choices, func(x, y OptOutChoice) int { return x.At.Compare(y.At) }) // Of two for one key, the last stays.
	var items []store.PutItem
	for i := range choices {
		items = append(items, linkItems(st, &choices[i], choices[i].Signatures)...)
	}
	for part := range slices.Chunk(items, maxOptOutItems) {
		commands = append(commands, &store.Put{Items: part})
	}
	return commands, nil
}

// signaturesByAccount returns the usual signatures of each account.
func signaturesByAccount(doc *configs.Policy) map[string][]string {
	usual := map[string][]string{}
	for i := range doc.Accounts {
		usual[doc.Accounts[i].SystemID] = UsualSignatures(doc, &doc.Accounts[i])
	}
	return usual
}

// signaturesInUse returns the signatures that may have a sender. An account without a usual one can name any in its messages.
func signaturesInUse(doc *configs.Policy, byAccount map[string][]string) map[string]bool {
	lists := slices.Collect(maps.Values(byAccount))
	if slices.ContainsFunc(lists, func(usual []string) bool { return len(usual) == 0 }) {
		return setOf(doc.Signatures)
	}
	return setOf(slices.Concat(lists...))
}

// lostNames yields each name that a signature has in the old policy but not in the next, with that signature.
// It skips a name that a rollback restores, so undoing a wrong replacement does not merge two lists.
func (e Edit) lostNames(had, has map[string][]string) iter.Seq2[string, string] {
	replacements := e.Old.SignatureReplacements()
	predecessors := e.deletedSignatures(had, has)
	return func(yield func(name, signature string) bool) {
		for _, signature := range e.Next.Signatures {
			kept := namesOf(e.Next, signature)
			for _, known := range slices.Concat(kept, predecessors[signature]) {
				was := cmp.Or(replacements[known], known)
				for _, name := range namesOf(e.Old, was) {
					isSeparate := (e.IsRollback || name == was) && slices.Contains(e.Next.Signatures, name)
					if !slices.Contains(kept, name) && !isSeparate && !yield(name, signature) {
						return
					}
				}
			}
		}
	}
}

// deletedSignatures maps each signature that an account gains to those of its signatures that leave the policy.
// So a name that is changed by hand keeps its opt-outs too. A signature that was in use is no new name, but another sender.
func (e Edit) deletedSignatures(had, has map[string][]string) map[string][]string {
	wasUsed := signaturesInUse(e.Old, had)
	oldReplacements := e.Old.SignatureReplacements()
	replacements := e.Next.SignatureReplacements()
	deleted := map[string][]string{}
	for account, before := range had {
		for _, name := range before {
			if replacements[name] != "" || slices.Contains(e.Next.Signatures, name) {
				continue
			}
			wasAnotherSender := func(known string) bool {
				was := cmp.Or(oldReplacements[known], known)
				return was != name && wasUsed[was]
			}
			for _, signature := range has[account] {
				// An account with several signatures can serve several companies, so its new signature may be a new customer's.
				mayBeNewcomer := len(has[account]) > 1 && hasOtherSender(had, has, name, signature)
				isOthers := mayBeNewcomer || slices.ContainsFunc(namesOf(e.Next, signature), wasAnotherSender)
				if !isOthers && !slices.Contains(deleted[signature], name) {
					deleted[signature] = append(deleted[signature], name)
				}
			}
		}
	}
	return deleted
}

// hasOtherSender reports whether an account has a signature, although it did not have the name.
func hasOtherSender(had, has map[string][]string, name, signature string) bool {
	for account, usual := range has {
		if slices.Contains(usual, signature) && !slices.Contains(had[account], name) {
			return true
		}
	}
	return false
}

// wouldStopOthers reports whether a policy lets an account use a signature, although it does not sign with the name.
func wouldStopOthers(doc *configs.Policy, name, signature string) bool {
	replacements := doc.SignatureReplacements()
	name = cmp.Or(replacements[name], name)
	signature = cmp.Or(replacements[signature], signature)
	if name == signature || !slices.Contains(doc.Signatures, signature) {
		return false
	}
	return slices.ContainsFunc(doc.Accounts, func(a configs.Account) bool {
		mayUse := len(a.Signatures) == 0 || slices.Contains(a.Signatures, signature)
		return mayUse && !slices.Contains(UsualSignatures(doc, &a), name)
	})
}
