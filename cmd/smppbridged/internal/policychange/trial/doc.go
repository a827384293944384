// Package trial applies a policy change to one ESME account first. If that account's failure
// rate stays low, the change is applied to all accounts. Otherwise the change is undone.
//
// A trial is stored as a policy version with a Plan. The trial runs while that version is the
// current policy. So a new leader continues the trial, and any other policy change ends the
// trial.
//
//	mix.go      builds the policy that is in force during a trial
//	plan.go     encodes the account, the duration and the proposed policy
//	results.go  counts messages and refused submits
//	judge.go    decides whether a trial ends
//	monitor.go  checks the trial on the leader, and commits the verdict
package trial
