package console

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"smppbridge/configs/textfile"
)

// A panel is a form that asks the user to confirm a change. The caller must translate its
// texts. An HTML template shows it inside <div class="acts"> with {{template "panel" .}}. To
// add input fields, use the templates "panel-begin" and "panel-end" instead, and put the fields
// between them.
type panel struct {
	Label  string   // text of the button that opens the panel, such as "Pause…"
	Effect string   // explains what the change does and how many messages it affects
	Button string   // text of the confirmation button, such as "Pause shop"
	URL    string   // URL to which the form is posted
	Notes  []string // details below Effect
	Hidden map[string]string
	Reason bool // adds the input field "reason"
	// If Count is positive, the user must type this number to confirm. See
	// [request.confirmedCount].
	Count  int64
	Danger bool // makes the confirmation button red
	// Primary makes the button that opens the panel the page's one blue button.
	Primary bool
	// If Allowed is false, only a disabled button is shown. The value usually comes from
	// [request.canOperate].
	Allowed bool
}

// confirmedCount returns the Count of the submitted panel. It fails unless the user has typed
// that number.
func (r *request) confirmedCount() (int64, error) {
	typed := strings.ReplaceAll(strings.TrimSpace(textfile.Fold(r.PostFormValue("confirm"))), ",", "")
	count, err := strconv.ParseInt(typed, 10, 64)
	if err != nil || count <= 0 || typed != r.PostFormValue("count") {
		return 0, r.refuse(http.StatusBadRequest, "panel.mismatch")
	}
	return count, nil
}

// countPattern returns the HTML pattern for a typed count. It allows full-width digits, as confirmedCount does.
func countPattern(count any) string {
	var digits []string
	for _, digit := range fmt.Sprint(count) {
		digits = append(digits, fmt.Sprintf("[%c%c]", digit, digit-'0'+'０'))
	}
	return `\s*` + strings.Join(digits, "[,，]?") + `\s*`
}
