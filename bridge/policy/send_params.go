package policy

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"smppbridge/configs"
)

// SentParams returns the TemplateParam that a route of the given kind sends for a message with
// template t and the stored params. The values keep their order and encoding, but see [SentValue].
//
// A client's text can have variables that the approved template lacks, such as the payee and the
// amount beside a one-time code. Users report that Alibaba Cloud's China site validates every value,
// used or not, and allows only letters and digits in a template for codes.
//
// Only the policy's approved_text decides, because the provider's catalog can be stale or absent.
// Other kinds of routes get all values: their templates have their own wording.
func SentParams(kind string, t *configs.Template, params string) string {
	return shownParams(kind, t, params, t.ApprovedNames)
}

// groupedAmount matches a JSON string such as "1,234.50". Without its two decimals, a value can also be
// a list, such as the rooms 101,102 or the prices 50,100.
var groupedAmount = regexp.MustCompile(`"-?[1-9]\d{0,2}(,\d{3})+\.\d\d"`)

// hasGroupedAmount runs for every message, so it spares most of them the slow pattern.
func hasGroupedAmount(params string) bool {
	return strings.Contains(params, ".") && strings.Contains(params, ",") && groupedAmount.MatchString(params)
}

// SentValue removes the commas from a JSON string that is plainly an amount. Users report that the
// attribute money refuses them, and no API tells a variable's attribute. The kinds others and number keep them.
func SentValue(kind, quoted string) string {
	mayBeMoney := kind == "" || kind == "any" || kind == "money"
	if mayBeMoney && groupedAmount.FindString(quoted) == quoted {
		return strings.ReplaceAll(quoted, ",", "")
	}
	return quoted
}

// ShownParams is like SentParams, but keeps the policy's names.
func ShownParams(kind string, t *configs.Template, params string) string {
	return shownParams(kind, t, params, nil)
}

func shownParams(kind string, t *configs.Template, params string, names map[string]string) string {
	if kind != configs.KindDysmsapi || t.ApprovedText == "" && len(names) == 0 && !hasGroupedAmount(params) {
		return params
	}
	used := configs.VariableNames(t.Approved())
	in := json.NewDecoder(strings.NewReader(params))
	if first, _ := in.Token(); first != json.Delim('{') { // The message has no parameters.
		return params
	}
	var members []string
	for in.More() {
		key, err := in.Token()
		if err != nil {
			return params
		}
		var value json.RawMessage
		if err := in.Decode(&value); err != nil {
			return params
		}
		name, _ := key.(string)
		if slices.Contains(used, name) { // The name of a variable needs no escaping.
			members = append(members, `"`+cmp.Or(names[name], name)+`":`+SentValue(t.Vars[name].Kind, string(value)))
		}
	}
	return "{" + strings.Join(members, ",") + "}"
}
