package main

// An adminCall is a request to the admin listener.
type adminCall struct {
	role    string // lowest role that may send the request
	status  int    // expected HTTP status for a user with that role, or refusalsOnly
	request string // "METHOD TARGET [BODY]"
}

// refusalsOnly marks a request that the tests send only without sufficient rights, expecting a
// refusal. Two pprof routes need this, because a process can run only one such profile at a
// time. TestPprof checks that these routes work.
const refusalsOnly = 0

// adminCalls has at least one request for each route of the admin API. The requests are sent in
// this order.
//
// If a route has several entries, the first must have the role that the OpenAPI document lists
// as the route's x-role. The roles deliberately duplicate the table in package adminapi, so that
// a mistake in that table fails a test.
var adminCalls = []adminCall{
	{"none", 200, `GET /metrics`},
	{"none", 200, `GET /healthz`},
	{"none", 200, `GET /readyz`},
	{"none", 200, `GET /manual/`},
	{"none", 404, `GET /login/oidc`},
	{"none", 200, `POST /v1/login {"name":"view1","password":"PASSWORD"}`},

	{"view", 200, `GET /v1/openapi.json`},
	{"view", 200, `GET /v1/status`},
	{"view", 200, `GET /v1/setup`},
	{"view", 200, `GET /v1/names`},
	{"view", 200, `GET /v1/outcomes`},
	{"view", 200, `GET /v1/routes`},
	{"view", 200, `GET /v1/problems`},
	{"view", 200, `GET /v1/catalog`},
	{"operate", 200, `POST /v1/catalog/refresh`},
	{"view", 200, `GET /v1/templates`},
	{"view", 200, `GET /v1/templates/SMS_100000001`},
	{"view", 200, `GET /v1/uncertain`},
	{"view", 200, `GET /v1/days`},
	{"view", 200, `GET /v1/accounts`},
	{"view", 200, `GET /v1/accounts/otp`},
	{"view", 200, `GET /v1/accounts/otp/client`},
	{"view", 200, `GET /v1/binds`},
	{"admin", 404, `GET /v1/unmatched?account=otp`},
	{"admin", 200, `PUT /v1/accounts/otp/upload hello`},
	{"admin", 200, `GET /v1/accounts/otp/upload`},
	{"admin", 200, `GET /v1/accounts/otp/upload?full=true`},
	{"admin", 200, `POST /v1/accounts/otp/upload/edits {"draft":"0123456789abcdef","places":[{"part":0,"from":0,"to":3}]}`},
	{"admin", 200, `DELETE /v1/accounts/otp/upload`},
	{"view", 200, `GET /v1/journal`},
	{"admin", 200, `GET /v1/journal/days/DAY`},
	{"view", 200, `POST /v1/explain {"text":"hello","account":"otp"}`},
	{"view", 200, `POST /v1/explain {"account":"test","messages":[{"phone":"13800000001","text":"hello"}]}`},

	{"view", 200, `GET /v1/messages/MESSAGE`},
	{"view", 404, `GET /v1/messages/0000099999`},
	{"view", 200, `POST /v1/messages/count {"by":["account","day"]}`},
	{"view", 200, `POST /v1/messages/find {"steps":true}`},
	{"operate", 200, `POST /v1/messages/find {"unmasked":true}`},
	{"operate", 200, `POST /v1/messages/find {"unmasked":false,"UNMASKED":true}`},
	{"view", 200, `POST /v1/messages/refused {}`},
	{"operate", 200, `POST /v1/messages/refused {"unmasked":true}`},
	{"operate", 200, `POST /v1/messages/resend {"account":"test","dry_run":true}`},
	{"operate", 200, `POST /v1/messages/redeliver {"account":"test","dry_run":true}`},
	{"admin", 200, `POST /v1/messages/forget {"phone":"PHONE","dry_run":true}`},
	{"view", 200, `GET /v1/incoming`},
	{"operate", 200, `GET /v1/incoming?full=true`},
	{"operate", 200, `POST /v1/optouts {"account":"test","add":["PHONE"]}`},
	{"view", 200, `GET /v1/optouts?account=test`},
	{"operate", 200, `GET /v1/optouts?account=test&full=true`},
	{"view", 200, `GET /v1/dead-numbers?account=test`},
	{"operate", 200, `GET /v1/dead-numbers?account=test&full=true`},
	{"operate", 200, `POST /v1/dead-numbers {"account":"test","remove":["PHONE"]}`},

	{"operate", 200, `POST /v1/pause`},
	{"operate", 200, `POST /v1/resume`},
	{"operate", 200, `POST /v1/brakes {"kind":"account","name":"test"}`},
	{"view", 200, `GET /v1/brakes`},
	{"operate", 200, `DELETE /v1/brakes/account/test`},
	{"operate", 200, `POST /v1/cancel {"account":"test"}`},
	{"operate", 200, `POST /v1/outbox/drop {"account":"narrow"}`},
	{"operate", 200, `POST /v1/reconcile`},
	{"view", 200, `GET /v1/policy/history`},
	{"view", 200, `GET /v1/policy/trial`},
	{"operate", 200, `GET /v1/policy`},
	{"operate", 200, `POST /v1/policy {"version":1,"dry_run":true}`},
	{"operate", 409, `POST /v1/policy/edit {"document":"routes: []","summary":"edit","base":99}`},
	{"operate", 200, `POST /v1/accounts {"account":"new","dry_run":true}`},
	{"operate", 200, `GET /v1/accounts/test/settings`},
	{"operate", 200, `POST /v1/accounts/test/settings {"settings":{"rate":"9"},"dry_run":true}`},
	{"admin", 200, `POST /v1/accounts/test/settings {"settings":{"webhook":"http://127.0.0.1:1/","bind.types":"http"},"dry_run":true}`},
	{"operate", 200, `POST /v1/accounts/test/password {"step":"begin","dry_run":true}`},
	{"operate", 200, `POST /v1/accounts/otp/templates {"templates":[{"template":"SMS_100000001"}],"dry_run":true}`},
	{"operate", 200, `POST /v1/templates {"template":"SMS_100000001","dry_run":true}`},
	{"operate", 200, `POST /v1/accounts/slow/remove {"dry_run":true}`},
	{"operate", 200, `POST /v1/signatures {"signature":"速通银行","dry_run":true}`},
	{"view", 200, `GET /v1/prices`},
	{"operate", 200, `POST /v1/prices {"prices":{"otp":"0.045"},"dry_run":true}`},
	{"operate", 409, `POST /v1/notifications`},
	{"operate", 409, `POST /v1/accounts/test/test {"phone":"PHONE","template":"SMS_1","ref":"1"}`},
	{"view", 200, `POST /v1/phones/blocks {"phone":"PHONE"}`},
	{"operate", 200, `POST /v1/phones/unblock {"phone":"PHONE","account":"test","kind":"dead_number"}`},
	{"operate", 200, `GET /v1/audit`},
	{"admin", 200, `POST /v1/accounts/test/keys`},
	{"admin", 200, `DELETE /v1/accounts/test/keys`},
	{"admin", 404, `PUT /v1/accounts/test/cmpp-secret {"secret":"888888"}`},

	{"operate", 202, `POST /v1/trace {"number":"PHONE"}`},
	{"view", 200, `GET /v1/trace`},
	{"operate", 200, `DELETE /v1/trace`},
	{"operate", 200, `GET /v1/trace/file`},
	{"admin", 202, `POST /v1/trace {"number":"PHONE","unmasked":true}`},
	{"view", 200, `GET /v1/trace`},
	{"operate", 200, `DELETE /v1/trace`},
	{"admin", 200, `GET /v1/trace/file`},
	{"view", 200, `GET /v1/loglevel`},
	{"admin", 200, `POST /v1/loglevel {"level":"debug","seconds":60}`},
	{"admin", 200, `DELETE /v1/loglevel`},
	{"admin", 200, `GET /debug/pprof/`},
	{"admin", 200, `GET /debug/pprof/symbol`},
	{"admin", refusalsOnly, `GET /debug/pprof/profile`},
	{"admin", refusalsOnly, `GET /debug/pprof/trace`},

	{"view", 200, `GET /v1/cluster`},
	{"view", 200, `GET /v1/cluster/readiness`},
	{"admin", 200, `GET /v1/cluster/snapshot`},
	{"admin", 400, `POST /v1/cluster/join {"node":"n2"}`},
	{"admin", 400, `POST /v1/cluster/remove {}`},
	{"admin", 409, `POST /v1/cluster/transfer {"node":"n9"}`},
	{"admin", 409, `POST /v1/cluster/leave`},
	{"view", 200, `GET /v1/drain`},
	{"admin", 200, `POST /v1/drain {"force":true,"grace_ms":3600000}`},
	{"admin", 200, `POST /v1/undrain`},

	{"admin", 200, `POST /v1/users {"name":"cron","role":"view","token":true}`},
	{"admin", 200, `POST /v1/users/cron {"role":"operate"}`},
	{"admin", 200, `GET /v1/users`},
	{"admin", 200, `DELETE /v1/users/cron`},
	{"view", 200, `POST /v1/logout`},
	{"view", 200, `POST /v1/password {"old":"PASSWORD","new":"PASSWORD"}`},
	{"admin", 200, `DELETE /v1/users?all=true`},
}
