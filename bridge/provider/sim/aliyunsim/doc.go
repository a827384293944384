// Package aliyunsim simulates Alibaba Cloud's SMS API, Dysmsapi 2017-05-25, for tests,
// demonstrations and benchmarks. It validates calls, pushes reports and injects faults, but sends
// no real SMS. A ledger records every message that the real API would have sent. Tests use it to
// detect lost and duplicate messages.
//
// # Features
//
// Like the real API, the simulator has two layers: an API gateway, and the SMS service behind
// it. The gateway accepts GET and POST, and merges query and form parameters. It checks
// ACS3-HMAC-SHA256 (V3) and RPC v1 (HMAC-SHA1) signatures, temporary credentials, nonces and
// QPS quotas. It allows 15 minutes of clock skew. Gateway errors have an HTTP error status and
// the fields HostId and Recommend. Answers are always JSON.
//
// The service implements SendSms, SendBatchSms, QuerySendDetails, QuerySendStatistics,
// QuerySmsTemplateList and QuerySmsSignList. Errors of the service have HTTP status 200. Each
// phone number has limits per minute, hour and day (see Limits). Each call gets one BizId,
// which identifies it in delivery reports. Reports are pushed in batches.
//
// Clients submit templates and SMS signatures (sender names) for review with CreateSmsTemplate,
// UpdateSmsTemplate, CreateSmsSign and UpdateSmsSign. They query the results with
// GetSmsTemplate, GetSmsSign and QuerySmsQualificationRecord. FilingConfig configures the quota
// and the review. Registration describes whether the mobile carriers have registered a
// signature.
//
// The Server checks each callback URL with a GET request, and expects "code":0 in the response. The
// check and each push time out after 700 ms. A failed push is retried after 1, 5 and 10 minutes,
// and then dropped. The PUT endpoints below reject a URL that fails the check. Unlike Alibaba
// Cloud, the Server accepts a URL on which nothing is listening yet. It then checks the URL before
// the first push, and a failed check counts as a failed push.
//
// Message queues can hold reports and incoming messages. The Server implements Dybaseapi's
// QueryTokenForMnsQueue. It also implements BatchReceiveMessage and BatchDeleteMessage of the
// message service (2015-06-06). It checks signatures, supports long polling and redelivers messages
// that are not deleted in time. Reports for numbers abroad have their own formats. In
// Account.GlobeQueue, message_id is the BizId without "^0", which is a guess.
//
// # The international site
//
// With Config.International, the Server implements SendMessageToGlobe, SendMessageWithTemplate and
// QueryMessage instead, as described in bridge/provider/aliyunintl/FACTS.md. The gateway, the faults and the
// ledger are the same as for the China site. Every phone number in the ledger then has its country
// code.
//
// # Accuracy
//
// The simulator has not been compared with a live endpoint. The parameters, signatures, response
// bodies, codes, limits, report fields and retries follow the documentation or published examples
// of real traffic.
//
// These details are not documented, and were inferred:
//
//   - the order of the gateway's checks;
//   - HTTP status 404 for InvalidAction.NotFound, and 400 for InvalidTimeStamp.* and
//     SignatureNonceUsed;
//   - that the lists show an unavailable template or signature as approved (Audit.RejectWith);
//   - that a report omits out_id if the call had no OutId;
//   - the HTML pages and empty responses of load balancers.
//
// These details are unknown, so the simulator makes a choice:
//
//   - the order of the service's checks;
//   - the Message texts, except for rate limit errors (clients should match codes);
//   - whether one invalid number fails the whole call (yes, unless Config.Partial is set);
//   - the code for a marketing message at night (Config.NightCode);
//   - the code for a foreign number with a domestic template (isv.MOBILE_NUMBER_ILLEGAL);
//   - how URLs and traditional Chinese characters are detected;
//   - the codes for temporary credentials and expired queue credentials;
//   - the text of SignatureDoesNotMatch for ACS3 (it quotes the whole canonical request, which is
//     the worst case for privacy);
//   - the scope of nonces (a nonce must be unique across all accounts);
//   - the code for query values out of range (isv.INVALID_PARAMETERS);
//   - the order of rows in QuerySendDetails (newest first), and when they appear
//     (Config.DetailLag);
//   - which mistakes in a new template cause an immediate error, and the error codes;
//   - the codes for a duplicate signature and for templates that are submitted too quickly;
//   - the size of a push (ReportConfig);
//   - the code for access to another account's queue (isp.RAM_PERMISSION_DENY).
//
// # Control
//
// The endpoints under /sim/ share the API's listener and need no credentials. Do not expose the
// simulator to other users.
//
//	GET, PUT, DELETE /sim/faults         a JSON array of Fault, with the remaining counts
//	GET, PUT, DELETE /sim/outages        a JSON array of Outage: endpoints that are down for a time or until DELETE
//	PUT    /sim/audit                    an Audit: the new audit state of a template or signature, or its unavailability
//	GET    /sim/applications             a JSON array of Application: the submitted templates and signatures
//	PUT    /sim/carriers                 a Registration: the new state of a signature at the carriers
//	GET    /sim/ledger?since=N&limit=M   {"entries":[…],"next":N}
//	GET    /sim/ledger/summary           a Summary: totals and duplicates
//	DELETE /sim/ledger                   clears the ledger
//	GET    /sim/counters                 Counters
//	GET    /sim/queues                   message counters of each queue
//	POST   /sim/queues/{queue}           puts the body into a queue
//	POST   /sim/reports/release          pushes the reports delayed by report_withhold
//	PUT    /sim/reports/url              {"url":"…"}
//	GET    /sim/incoming                 a JSON array of SmsUp: all incoming messages with their states
//	POST   /sim/incoming                 a JSON array of SmsUp to receive; the response adds their sequence_ids
//	PUT    /sim/incoming/url             {"url":"…"}
//
// In this example, 10% of the calls are executed but get HTTP status 502. In addition, 5% of the
// reports are pushed twice:
//
//	curl -X PUT localhost:18080/sim/faults -d '[
//	  {"kind":"html502","probability":0.1,"executed":true},
//	  {"kind":"report_duplicate","probability":0.05}]'
//
// Each listener passed to Run is an endpoint. All endpoints share the accounts, ledger and
// limits. This example takes one endpoint down for ten seconds:
//
//	curl -X PUT localhost:18080/sim/outages -d '[{"kind":"refuse","endpoint":"127.0.0.1:18081","for_ms":10000}]'
//
// # Main files
//
//	config.go, server.go            the settings and the HTTP server; read them first
//	send.go, details.go             sending and querying messages
//	ledger*.go                      the record of sent messages
//	report.go, mns*.go              delivery reports by push and by queue
//	filing*.go, audit.go, lists.go  templates and signatures
//	faults.go, fail.go, outage.go   injected faults
//	realistic.go                    the profile of a provider that takes time
//	control.go                      the control API under /sim/
package aliyunsim
