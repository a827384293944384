package console

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/internal/wording/humantime"
)

const (
	auditRows    = 100
	maxEditDelay = 10 * time.Second // between an entry and the policy version that it has made
)

type auditView struct {
	Since, By string
	Total     int                   // number of matching entries on all pages
	Entries   []adminapi.AuditEntry // newest first
	// The next page shows the entries with a sequence number below Older. Older is 0 on the
	// last page.
	Older   uint64
	Warning string
	Fault   formFault

	Versions    map[uint64]uint64     // the policy version that an entry has made, by its Seq
	policyEdits []adminapi.AuditEntry // of all pages, oldest first
}

// auditPage shows the audit log and handles its filter form. The form uses POST, so that no
// user name appears in a URL.
func auditPage(r *request) error {
	since, err := humantime.Parse(cmp.Or(r.FormValue("since"), "today"), r.now)
	if err != nil {
		view := auditView{Since: r.FormValue("since"), By: r.PostFormValue("by"), Fault: formFault{Text: r.t("audit.bad_time")}}
		return r.render(page{Template: "audit.html", Title: r.t("nav.audit"), Status: http.StatusBadRequest, View: view})
	}
	view := auditView{Since: wording.FormatTime(since, time.DateTime), By: strings.TrimSpace(r.PostFormValue("by"))}
	below, _ := strconv.ParseUint(r.FormValue("below"), 10, 64) // on error 0, which selects the first page
	if r.Method == http.MethodPost && view.By == "" && below == 0 {
		return r.redirect("/audit?since=" + url.QueryEscape(view.Since))
	}
	for after, more := uint64(0), true; more; more = after != 0 {
		query := url.Values{"since": {view.Since}, "by": {view.By}, "after": {fmt.Sprint(after)}}
		part, err := adminapi.ListAudit.Call(r.Context(), r, adminapi.Empty{}, query)
		if err := cmp.Or(err, r.Context().Err()); err != nil {
			return err
		}
		view.add(part.Entries, below)
		view.Warning, after = part.Warning, part.Next
	}
	slices.Reverse(view.Entries)
	if len(view.policyEdits) > 0 {
		history, _ := adminapi.ListPolicyVersions.Call(r.Context(), r, adminapi.Empty{}, nil) // The log is of use without it.
		view.Versions = versionsMadeBy(view.policyEdits, history.Versions)
	}
	return r.render(page{Template: "audit.html", Title: r.t("nav.audit"), View: view})
}

// add adds entries to the page. They must be passed oldest first. If the argument "below" is
// not 0, only entries with a lower sequence number are added. The page keeps the newest
// auditRows entries.
func (v *auditView) add(entries []adminapi.AuditEntry, below uint64) {
	for _, e := range entries {
		if !e.IsSecond() {
			v.Total++
		}
		v.Entries = adminapi.WithoutAttempt(v.Entries, e)
		if isPolicyEdit(e) {
			v.policyEdits = append(adminapi.WithoutAttempt(v.policyEdits, e), e)
		}
		if below == 0 || e.Seq < below {
			v.Entries = append(v.Entries, e)
		}
	}
	if extra := len(v.Entries) - auditRows; extra > 0 {
		v.Entries = v.Entries[extra:]
		v.Older = v.Entries[0].Seq
	}
}

func isPolicyEdit(e adminapi.AuditEntry) bool {
	op := adminapi.SpecOf(strings.Replace(e.Action, " ", " "+adminapi.Prefix, 1))
	return op == adminapi.ApplyPolicy.Spec || op.Out == adminapi.EditPolicy.Out
}

// versionsMadeBy returns the policy version of each entry that has made one, by its Seq. An entry is
// written just before its change, but its node's clock can be ahead of the leader's. A version thus
// belongs to its author's nearest entry. The entries come oldest first, and the versions newest first.
func versionsMadeBy(edits []adminapi.AuditEntry, versions []adminapi.PolicyVersion) map[uint64]uint64 {
	made := map[uint64]uint64{}
	for _, v := range versions {
		var nearest uint64
		least := maxEditDelay
		for _, e := range slices.Backward(edits) {
			isCandidate := e.By == v.By && e.Failed == "" && made[e.Seq] == 0
			if delay := v.At.Sub(e.At).Abs(); isCandidate && delay < least {
				nearest = e.Seq
				least = delay
			}
		}
		if nearest != 0 {
			made[nearest] = v.Version
		}
	}
	return made
}

// auditParameter matches the first parameter of a target, and captures its name and value. Package
// audit quotes the values that contain spaces.
var auditParameter = regexp.MustCompile(`^(\w+)=("(?:[^"\\]|\\.)*"|[^" ][^ ]*)(?: |$)`)

// auditDetails returns an entry's target without the parameters that say nothing about the action.
// It omits nothing if it is unclear where a value ends.
func auditDetails(l *wording.Language, e adminapi.AuditEntry) string {
	var shown strings.Builder
	for rest := e.Target; rest != ""; {
		match := auditParameter.FindStringSubmatch(rest)
		// An unquoted value can begin with a quote, and then seems to end where a quoted one begins.
		isUnclear := match == nil || strings.HasSuffix(match[2], `="`)
		if isUnclear {
			return e.ReadableTarget()
		}
		if describesAction(e.Action, match[1]) {
			shown.WriteString(describeParameter(l, match[1], match[2]) + " ")
		}
		rest = rest[len(match[0]):]
	}
	e.Target = strings.TrimSuffix(shown.String(), " ")
	return e.ReadableTarget()
}

// describeParameter has words for the parameters that only the admin API's users know, and for flags
// such as "password=true", which would look like a credential.
func describeParameter(l *wording.Language, name, value string) string {
	switch name {
	case "same_phone":
		return l.Text("audit.detail.same_phone", value)
	case "needs":
		if value == adminapi.NeedsAllAccounts {
			return l.Text("audit.detail.needs_all_accounts")
		}
		return l.Text("audit.detail.needs", l.Word("role."+value, value))
	}
	pair := name + "=" + value
	return l.Word("audit.flag."+pair, pair)
}

// describesAction reports whether a parameter helps a reader to see what was done.
func describesAction(action, parameter string) bool {
	switch parameter {
	case "base", "steps": // a guard against concurrent changes, and an option of the response
		return false
	case "limit": // a page size, except where it requests the texts and numbers of kept messages
		return action == "POST accounts/{id}/kept/list"
	}
	return true
}

// listItem matches a text up to the next separator of settings or values, inclusive.
var listItem = regexp.MustCompile(`[^;,]*[;,]|[^;,]+`)

// listItems divides an entry's details where a line may break, although there is no space.
func listItems(details string) []string { return listItem.FindAllString(details, -1) }
