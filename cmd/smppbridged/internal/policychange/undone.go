package policychange

import (
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/cmd/internal/wording"
	"smppbridge/configs/i18n"
	"smppbridge/store"
)

const (
	maxHistoryBytes = 32 << 20 // limits the time for which undoneChanges reads old versions
	maxUndoneKeys   = 5        // named in one warning
)

// editReason matches the reasons that [Service.edit] stores before cluster version 7.
var editReason = regexp.MustCompile(`^(account (add|set|password|remove)|template add|signature add|price set) `)

// isEdit reports whether the node has edited the document of p, for a form or a command.
func isEdit(p store.Policy) bool {
	command := adminapi.DecodePolicyCommand(p.Command)
	if command == nil {
		return editReason.MatchString(p.Reason)
	}
	switch command.Name {
	case adminapi.CommandAccountAdd, adminapi.CommandAccountRemove, adminapi.CommandAccountSet,
		adminapi.CommandPassword, adminapi.CommandPasswordAgain, adminapi.CommandPasswordFinish,
		adminapi.CommandTemplateAdd, adminapi.CommandTemplateRemove, adminapi.CommandTemplateReplace, adminapi.CommandTemplateShorten,
		adminapi.CommandSignatureAdd, adminapi.CommandSignatureReplace, adminapi.CommandPriceSet:
		return true
	}
	return false
}

// undoneChanges returns a warning for each stored version whose change doc would undo, newest first.
// No file has seen the change of a form or command, so any other value undoes it. The change of a
// whole document is undone only by a return to an earlier value. The warnings show no values,
// because these can be secret.
func undoneChanges(words *wording.Language, s *store.Store, doc []byte) (warnings []error) {
	cur := s.Policy()
	next, after := policytext.Keys(policytext.Text(doc)), policytext.Keys(policytext.Text(cur.Doc))
	open := differingKeys(after, next)
	setBy := map[string]store.Policy{} // the version that gave each open key its value
	undone, versions := map[uint64][]string{}, map[uint64]store.Policy{}
	for version, budget := cur, maxHistoryBytes; len(open) > 0 && budget > 0 && version.Version > 1; budget -= len(version.Doc) {
		earlier, err := s.PolicyVersion(version.Version - 1)
		if err != nil { // The history ends here.
			break
		}
		before := policytext.Keys(policytext.Text(earlier.Doc))
		open = slices.DeleteFunc(open, func(key string) bool {
			if before[key] == after[key] {
				return false
			}
			if _, known := setBy[key]; !known {
				setBy[key] = version
			}
			by := setBy[key]
			if before[key] != next[key] && !isEdit(by) {
				return false
			}
			undone[by.Version], versions[by.Version] = append(undone[by.Version], key), by
			return true
		})
		version, after = earlier, before
	}
	for _, number := range slices.Backward(slices.Sorted(maps.Keys(undone))) {
		warnings = append(warnings, undoWarning(words, versions[number], undone[number]))
	}
	return warnings
}

func differingKeys(a, b map[string]string) (keys []string) {
	for key := range a {
		if a[key] != b[key] {
			keys = append(keys, key)
		}
	}
	for key := range b {
		if a[key] == "" {
			keys = append(keys, key)
		}
	}
	return keys
}

func undoWarning(words *wording.Language, p store.Policy, keys []string) error {
	slices.Sort(keys)
	named := errors.New(strings.Join(keys[:min(len(keys), maxUndoneKeys)], ", "))
	if more := len(keys) - maxUndoneKeys; more > 0 {
		named = i18n.Errorf("%s and %d more keys", named, more)
	}
	v, what := describe(p), ""
	if isEdit(p) {
		// Leave out the operator's own words, which can have a phone number.
		v.OperatorReason = ""
		v.Reason, _, _ = strings.Cut(v.Reason, ": ") // for a version without a command
		what = " (" + words.ChangeReason(v) + ")"
	}
	return i18n.Errorf("this undoes a change of version %d by %s%s: %s", p.Version, words.Author(v.By), what, named)
}
