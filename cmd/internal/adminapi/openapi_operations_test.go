package adminapi_test

import (
	"smppbridge/bridge"
	"smppbridge/bridge/accounts"
	api "smppbridge/cmd/internal/adminapi"
	"smppbridge/smpp/smpptrace"
	"smppbridge/store/journal"
	"smppbridge/store/journal/forget"
	"smppbridge/store/journal/refused"
)

// These types exist only to describe some responses in the OpenAPI document. The node builds
// those responses from maps, so package adminapi has no types for them.
type (
	health struct {
		Status  string `json:"status"`
		Warning string `json:"warning,omitempty"`
		Error   string `json:"error,omitempty"`
	}
	paused struct {
		Paused     bool     `json:"paused"`
		NotReached []string `json:"not_reached,omitempty"`
		Error      string   `json:"error,omitempty"`
	}
	changedBrake struct {
		Kind string `json:"kind"`
		Name string `json:"name"`
		Mode string `json:"mode,omitempty"`
	}
	changedMember struct {
		Node string `json:"node"`
	}
)

const (
	binary    = mediaType("application/octet-stream")
	plainText = mediaType("text/plain")
)

var operations = []operation{
	{"GET /metrics", "getMetrics", "Get the Prometheus metrics", "", nil, plainText},
	{"GET /healthz", "getHealth", "Check that the node is running", "", nil, health{}},
	{"GET /readyz", "getReady", "Check that the node accepts messages", "", nil, byStatus{200: health{}, 503: health{}}},
	{"GET /manual/", "getManual", "Read the runbook", "", nil, mediaType("text/html")},
	{"GET /v1/openapi.json", "getOpenAPI", "Get this document", "", nil, map[string]any{}},
	{"GET /v1/status", "getStatus", "Get a summary of the node's state", "", nil, api.Status{}},
	{"GET /v1/setup", "getSetup", "Get the node's listeners and endpoints", "", nil, api.Setup{}},
	{"GET /v1/names", "listNames", "List the names of accounts, templates, routes and nodes", "", nil, api.Names{}},
	{"GET /v1/loglevel", "getLogLevel", "Get the node's log level", "", nil, api.LogLevel{}},
	{"POST /v1/loglevel", "setLogLevel", "Change the node's log level temporarily", "", api.LogLevelRequest{}, api.LogLevel{}},
	{"DELETE /v1/loglevel", "resetLogLevel", "Return to the configured log level", "", nil, api.LogLevel{}},

	{"GET /v1/messages/{id}", "getMessage", "Get the state and steps of a message", "wait explain", nil, byStatus{200: api.Message{}, 404: api.MessageNotFound{}}},
	{"POST /v1/messages/find", "findMessages", `Search the journal. "unmasked" requires the role operate.`, "", api.FindRequest{}, journal.Page{}},
	{"POST /v1/messages/count", "countMessages", "Count messages in the journal", "", api.CountRequest{}, journal.Counts{}},
	{"POST /v1/messages/refused", "findRefused", `Search the refused submits. "unmasked" requires the role operate.`, "", refused.Query{}, refused.Page{}},
	{"POST /v1/messages/resend", "resendMessages", "Send messages again. At least one filter is required.", "", api.AgainRequest{}, api.Again{}},
	{"POST /v1/messages/redeliver", "redeliverReceipts", "Deliver receipts again. At least one filter is required.", "", api.AgainRequest{}, api.Again{}},
	{"POST /v1/messages/forget", "forgetPhone", "Erase a phone number from the journal", "", forget.Request{}, forget.Result{}},
	{"POST /v1/cancel", "cancelMessages", "Cancel waiting messages", "", api.CancelRequest{}, bridge.Cancelled{}},
	{"GET /v1/uncertain", "listUncertain", "List the messages whose API call has an unknown outcome", "limit after", nil, api.Uncertain{}},
	{"GET /v1/incoming", "listIncoming", "List the incoming messages that no account owns", "limit after full", nil, api.Incoming{}},
	{"GET /v1/journal", "getJournal", "Get the journal's days and gaps", "", nil, journal.Status{}},
	{"GET /v1/journal/days/{day}", "getJournalDay", "Download one day of the journal", "", nil, mediaType("application/vnd.sqlite3")},
	{"GET /v1/days", "listDays", "Get the daily counts", "from to", nil, api.Days{}},
	{"POST /v1/reconcile", "reconcileDay", "Compare a day's counts with Alibaba Cloud's. The default day is yesterday.", "day", nil, api.Reconciled{}},

	{"GET /v1/accounts", "listAccounts", "List the accounts with their usage", "", nil, accounts.Report{}},
	{"GET /v1/accounts/{id}", "getAccount", "Get the usage of one account", "brief", nil, accounts.Report{}},
	{"POST /v1/accounts/{id}/keys", "createAccountKey", "Create a key for an account", "", nil, api.AccountKey{}},
	{"DELETE /v1/accounts/{id}/keys", "disableAccountKeys", "Disable the keys of an account", "", nil, api.AccountKey{}},
	{"GET /v1/binds", "listBinds", "List the binds on all nodes", "account", nil, accounts.Binds{}},
	{"GET /v1/unmatched", "listUnmatchedTexts", "Get a sample of the texts that matched no template", "account", nil, api.UnmatchedTexts{}},
	{"GET /v1/optouts", "listOptOuts", "List an account's opt-outs", "account! limit after full", nil, api.OptOuts{}},
	{"POST /v1/optouts", "changeOptOuts", "Add or remove opt-outs", "", api.OptOutRequest{}, api.OptOutsChanged{}},
	{"GET /v1/dead-numbers", "listDeadNumbers", "List an account's dead numbers", "account! limit after full", nil, api.DeadNumbers{}},
	{"POST /v1/dead-numbers", "removeDeadNumbers", "Remove dead numbers", "", api.DeadNumbersRequest{}, api.DeadNumbersRemoved{}},

	{"GET /v1/problems", "listProblems", "List the current problems of the cluster", "", nil, api.Problems{}},
	{"GET /v1/outcomes", "listOutcomes", "List how the provider's result codes are handled", "", nil, api.Outcomes{}},
	{"GET /v1/routes", "listRoutes", "Get the state of the routes", "", nil, api.Routes{}},
	{"GET /v1/templates", "listTemplates", "List the templates of the policy", "", nil, api.Templates{}},
	{"GET /v1/templates/{code}", "getTemplate", "Get one template and its accounts", "", nil, api.Template{}},
	{"GET /v1/catalog", "getCatalog", "List the provider's signatures and templates", "", nil, api.Catalogs{}},
	{"POST /v1/explain", "explainText", "Match a text to templates, or preview messages", "", api.ExplainRequest{}, anyOf{api.Explanation{}, api.Preview{}}},
	{"POST /v1/pause", "pause", "Pause all sending", "", nil, byStatus{200: paused{}, 502: paused{}}},
	{"POST /v1/resume", "resume", "End the pause of all sending", "", nil, byStatus{200: paused{}, 502: paused{}}},
	{"GET /v1/brakes", "listBrakes", "List the pauses", "", nil, api.Brakes{}},
	{"POST /v1/brakes", "setBrake", "Pause a part of the traffic", "", api.BrakeRequest{}, changedBrake{}},
	{"DELETE /v1/brakes/{kind}/{name}", "releaseBrake", "Resume a part of the traffic", "expect", nil, changedBrake{}},

	{"POST /v1/trace", "startTrace", `Start a PDU trace. "unmasked" requires the role admin.`, "", api.TraceRequest{}, byStatus{202: smpptrace.Status{}}},
	{"GET /v1/trace", "getTrace", "Get the status of the latest trace", "", nil, smpptrace.Status{}},
	{"DELETE /v1/trace", "stopTrace", "Stop the running trace", "file", nil, smpptrace.Status{}},
	{"GET /v1/trace/file", "getTraceFile", "Download a trace. An unmasked trace requires the role admin.", "file", nil, mediaType("application/vnd.tcpdump.pcap")},
	{"/debug/pprof/", "listProfiles", "List the Go runtime's profiles. They are below this path.", "", nil, mediaType("text/html")},
	{"/debug/pprof/profile", "getCPUProfile", "Record a CPU profile", "seconds", nil, binary},
	{"/debug/pprof/trace", "getExecutionTrace", "Record a Go execution trace", "seconds", nil, binary},
	{"/debug/pprof/symbol", "getSymbols", "Look up symbols for pprof", "", nil, plainText},

	{"GET /v1/cluster", "getCluster", "List the members", "", nil, api.Cluster{}},
	{"GET /v1/cluster/readiness", "listReadiness", "Get the readiness of each member", "", nil, []api.Readiness{}},
	{"GET /v1/cluster/snapshot", "getSnapshot", "Download a backup of the state", "", nil, binary},
	{"POST /v1/cluster/join", "addMember", `Add a member. "node" and "addr" are required.`, "", api.MemberRequest{}, changedMember{}},
	{"POST /v1/cluster/remove", "removeMember", `Remove a member. "node" is required.`, "", api.MemberRequest{}, changedMember{}},
	{"POST /v1/cluster/transfer", "transferLeadership", "Make another member the leader", "", api.MemberRequest{}, api.Leader{}},
	{"POST /v1/cluster/leave", "leaveCluster", "Make the node leave the cluster and exit", "", nil, api.Left{}},
	{"GET /v1/drain", "getDrain", "Get the progress of a drain", "", nil, api.Drain{}},
	{"POST /v1/drain", "drain", "Move the clients and the leadership to other nodes", "", api.DrainRequest{}, api.Drain{}},
	{"POST /v1/undrain", "undrain", "End a drain", "", nil, api.Drain{}},

	{"POST /v1/login", "logIn", "Log in. The response also sets the cookie.", "", api.LoginRequest{}, api.Login{}},
	{"POST /v1/logout", "logOut", "End the login", "", nil, map[string]any{}},
	{"POST /v1/password", "changePassword", "Change your own password", "", api.PasswordRequest{}, map[string]any{}},
	{"GET /v1/users", "listUsers", "List the users", "", nil, api.Users{}},
	{"POST /v1/users", "addUser", "Add a user", "", api.UserRequest{}, api.User{}},
	{"POST /v1/users/{name}", "changeUser", "Change the role, password or token of a user", "", api.UserChange{}, api.User{}},
	{"DELETE /v1/users/{name}", "removeUser", "Remove a user", "", nil, api.Users{}},
	{"DELETE /v1/users", "removeAllUsers", "Remove all users. After that, no login is required.", "all!", nil, api.Users{}},
	{"GET /login/oidc", "logInWithOIDC", "Log in with OpenID Connect. This path is also the redirect URI.", "", nil,
		byStatus{200: plainText, 302: nil, 400: plainText, 403: plainText, 404: plainText, 502: plainText, 503: plainText}},
	{"GET /v1/audit", "listAudit", "Read the audit log", "since by after", nil, api.Audit{}},

	{"GET /v1/policy", "getPolicy", "Get a policy document", "version", nil, api.PolicyDocument{}},
	{"GET /v1/policy/history", "listPolicyVersions", "List the policy's versions", "", nil, api.PolicyHistory{}},
	{"GET /v1/policy/trial", "getPolicyTrial", "Get the progress of a change that applies to one account first", "", nil, api.TrialStatus{}},
	{"POST /v1/policy", "applyPolicy", "Apply a document, or restore a version. A change of routes, queues or a webhook requires the role admin.", "",
		api.PolicyRequest{}, byStatus{200: api.PolicyChange{}, 409: api.PolicyRefusal{}}},
}

// requiredFields maps an operation id to the required fields of the request body.
var requiredFields = map[string]string{
	"setLogLevel": "level seconds", "forgetPhone": "phone", "changeOptOuts": "account", "setBrake": "kind name",
	"logIn": "name password", "changePassword": "old new", "addUser": "name role",
}

// parameters describes the path and query parameters, by name.
var parameters = map[string]struct{ kind, description string }{
	"account": {"string", "The system_id of an account."},
	"after":   {"string", `The "next" value of the previous page. If the page has no such field, the "seq" or "number" of its last message.`},
	"all":     {"boolean", "Must be true."},
	"brief":   {"boolean", "Omit the message counts, which are slow for a busy account."},
	"by":      {"string", "The name of a user."},
	"code":    {"string", "The TemplateCode."},
	"day":     {"string", "A day in UTC+8, such as 2026-01-05."},
	"file":    {"string", "The file name from a trace's status. The default is the latest trace."},
	"from":    {"string", "The first day in UTC+8. The default is yesterday."},
	"full":    {"boolean", "Do not mask private data. This requires the role operate."},
	"id":      {"string", "The message_id of the message, or the system_id of the account."},
	"kind":    {"string", "The kind of the pause, such as account."},
	"limit":   {"integer", "The maximum number of entries in the page."},
	"name":    {"string", "The name as it appears in the list."},
	"expect":  {"string", "A duration such as 48h. The country is not checked for SMS pumping in this time, and need not be paused."},
	"seconds": {"integer", "The duration of the recording."},
	"since":   {"string", "The earliest time, in RFC 3339 format."},
	"to":      {"string", "The last day in UTC+8. The default is today."},
	"version": {"integer", "A policy version. The default is the version in force."},
	"explain": {"boolean", "Also set waited_for, pause_reasons, cause_ended, same_id, cancelled_by, operator and receipt_waits, which takes longer."},
	"wait":    {"boolean", "Wait until the journal has the latest steps."},
}
