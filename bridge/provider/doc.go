// Package provider defines the contract between the bridge and a provider, which is a service
// that sends SMS.
//
// To support a new provider, implement these interfaces:
//
//   - [Sender] makes calls, and queries the outcome of a call whose response was lost. Only
//     this interface is required.
//   - [Querier] replaces the queries of Sender if the provider cannot prove that a call was
//     not executed.
//   - [CatalogSource] lists the templates and signatures that the provider has approved.
//   - [Totaller] counts the messages that the provider sent on one day.
//
// Package bridge/aliyun implements all except Querier for Alibaba Cloud's SMS API. Package
// bridge/upstream implements Sender for another message centre.
//
// Pass delivery reports and incoming messages to a [Sink], and late responses to a [Settler].
// The bridge implements both.
//
// Start with the example of Sender (example_test.go). The main rule is that a Sender never
// guesses. If it cannot know whether the provider has executed a call, it returns
// store.OutcomeUncertain. The bridge then calls Find before it considers sending the message
// again.
//
// # Files
//
//	sender.go, query.go          calls, answers and queries
//	incoming.go                  delivery reports and messages from phones
//	catalog.go, registration.go  the states of templates and signatures
//	totals.go                    the provider's daily counts
//	phone.go                     phone numbers
//	dryrun.go                    accounts with dry_run
package provider
