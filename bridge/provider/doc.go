// Package provider defines the contract between the bridge and a provider, which is a service
// that sends SMS.
//
// A provider's client needs only the Send method of [Sender]. README.md lists the steps to add a
// client. These interfaces are optional:
//
//   - [Sender] also has queries. If the response to a call is lost, Sender.Find asks the provider
//     whether it executed the call. The answer "not found" allows the bridge to send again.
//   - [Querier] is for a provider whose queries cannot prove that a call was not executed. The
//     bridge then uses it instead of Sender's query methods.
//   - [CatalogSource] lists the templates and SMS signatures (sender names) that the provider
//     has approved.
//   - [Totaller] counts the messages that the provider sent on one day. The bridge asks only the
//     client for Alibaba Cloud.
//
// Package bridge/provider/aliyun implements all except Querier for Alibaba Cloud's SMS API. Package
// bridge/provider/upstream implements Sender for an upstream SMPP message centre.
//
// Pass delivery reports and incoming messages to a [Sink]. If a response arrives after its call
// has timed out, pass it to a [Settler]. The bridge implements both. Only bridge/provider/upstream needs a
// Settler, and cmd/smppbridged/internal/node/node.go passes the bridge to it.
//
// Start with the example (example_test.go). The main rule is that a client never guesses. If it
// cannot know whether the provider has executed a call, it returns store.OutcomeUncertain.
//
// # Files
//
//	sender.go, query.go          calls, answers and queries
//	incoming.go                  delivery reports and messages from phones
//	catalog.go, registration.go  the approval states of templates and signatures
//	totals.go                    the provider's daily counts
//	phone.go                     phone numbers
//	dryrun.go                    accounts with dry_run, whose messages are not really sent
package provider
