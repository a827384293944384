package aliyun

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"smppbridge/store"
	"smppbridge/store/errcode"
)

// classNames holds the name of each class of API result codes. These names appear in the policy
// and in smppctl's output.
var classNames = map[class]string{
	classOK: "ok", classRetry: "retry", classThrottle: "throttle", classPermanent: "permanent",
	classAccount: "account", classPhone: "phone", classUncertain: "uncertain",
}

// stats maps the final states of undelivered messages to the stat field of a receipt (SMPP 3.4,
// Appendix B).
var stats = map[store.Ending]string{
	store.EndExpired: "EXPIRED", store.EndDeleted: "DELETED", store.EndUndeliverable: "UNDELIV",
	store.EndUnknown: "UNKNOWN", store.EndRejected: "REJECTD",
}

// An Outcome describes how the bridge handles a result code of the API. The policy can override
// the built-in Outcome of a code. Fields that the policy leaves empty keep their built-in
// values.
type Outcome struct {
	Class string // retry, throttle, permanent, account, phone or uncertain
	// Status is the command_status of a submit_sm_resp that has waited for the API's answer.
	Status *uint32
	Stat   string // value of this field in the SMPP receipt
	Err    string // value of this field in the SMPP receipt
}

// A Line is one entry of a Table. A Code that ends in "*" matches all unlisted codes with that
// prefix. The Code "other" matches all remaining codes.
type Line struct {
	Code string
	Outcome
	Policy bool // whether the line comes from the policy
}

// NewTable returns the built-in table with a policy's overrides. The map is keyed by result
// code. A key that ends in a dot, such as "isp.", matches all unlisted result codes with that
// prefix. The Class of the bridge's own result codes, such as "timeout", cannot be overridden.
func NewTable(over map[string]Outcome) (*Table, error) {
	if len(over) == 0 {
		return builtin, nil
	}
	var exact, prefixes []row
	for _, code := range slices.Sorted(maps.Keys(over)) {
		r, err := override(code, over[code])
		if err != nil {
			return nil, fmt.Errorf("outcome of %q: %w", code, err)
		}
		if strings.HasSuffix(code, ".") {
			prefixes = append(prefixes, r)
		} else {
			exact = append(exact, r)
		}
	}
	// Longer prefixes must be tried first.
	slices.SortStableFunc(prefixes, func(a, b row) int { return cmp.Compare(len(b.code), len(a.code)) })
	t, err := compile(append(exact, excludeRows(rows, exact)...), append(prefixes, excludeRows(families, prefixes)...))
	if err != nil {
		return nil, err
	}
	t.fromPolicy = len(exact)
	t.familiesFromPolicy = len(prefixes)
	t.keepScopes(exact, prefixes)
	t.staying = stayingCodes(over)
	return t, nil
}

// stayingCodes returns the overridden codes after which a message takes no other route. A block
// list or a phone's limit remains one under another class or err.
func stayingCodes(over map[string]Outcome) map[string]bool {
	staying := make(map[string]bool, len(over))
	for code, o := range over {
		r := builtin.lookup(code, 0)
		concernsMessage := r.class == classPhone || r.class == classPermanent && !errcode.Has(r.err, errcode.MayConcernRoute)
		staying[code] = concernsMessage || o.Class == classNames[classPermanent]
	}
	return staying
}

// override applies o to a copy of the built-in row for a result code.
func override(code string, o Outcome) (row, error) {
	r := builtin.lookup(code, 0)
	r.code = code
	if code == codeOK || code == codeOther || code == "" {
		return r, errors.New("this code cannot be overridden")
	}
	if o.Class != "" {
		if foreignCode(code) != code {
			return r, errors.New("the class of a call without an answer is fixed")
		}
		found, ok := keyOf(classNames, o.Class)
		if !ok || found == classOK {
			return r, fmt.Errorf("no such class: %q", o.Class)
		}
		r.class = found
	}
	if o.Stat != "" {
		ending, ok := keyOf(stats, o.Stat)
		if !ok {
			return r, fmt.Errorf("no such stat: %q", o.Stat)
		}
		r.ending = ending
	}
	if o.Status != nil {
		r.status = *o.Status
	}
	r.err = cmp.Or(o.Err, r.err)
	if len(r.err) != 3 || r.status == csOK {
		return r, errors.New("err must have 3 characters, and the command_status must not be 0")
	}
	return r, nil
}

// keepScopes fills t.perRecipient for the result codes that the policy lists. That map marks
// the errors that a single recipient of a batch can cause. Known result codes keep their
// built-in setting, because the policy cannot change how the API behaves.
func (t *Table) keepScopes(lists ...[]row) {
	for _, list := range lists {
		for _, r := range list {
			if known, ok := builtin.perRecipient[r.code]; ok {
				t.perRecipient[r.code] = known
			} else {
				t.perRecipient[r.code] = r.isPerRecipient() || r.class == classRetry
			}
		}
	}
}

// Lines returns the entries of the table in order.
func (t *Table) Lines() []Line {
	lines := make([]Line, 0, len(t.rows)+len(t.families)+1)
	for i, r := range t.rows {
		lines = append(lines, r.line(r.code, i < t.fromPolicy))
	}
	for i, r := range t.families {
		lines = append(lines, r.line(r.code+"*", i < t.familiesFromPolicy))
	}
	return append(lines, unknownBusiness.line(codeOther, false))
}

func (r row) line(code string, policy bool) Line {
	status := r.status
	return Line{code, Outcome{classNames[r.class], &status, stats[r.ending], r.err}, policy}
}

// excludeRows returns the rows of the first list whose codes are not in the second list.
func excludeRows(list, others []row) []row {
	return slices.DeleteFunc(slices.Clone(list), func(r row) bool {
		return slices.ContainsFunc(others, func(o row) bool { return o.code == r.code })
	})
}

// keyOf returns a key that m maps to value.
func keyOf[K comparable](m map[K]string, value string) (K, bool) {
	for k, v := range m {
		if v == value {
			return k, true
		}
	}
	var none K
	return none, false
}
