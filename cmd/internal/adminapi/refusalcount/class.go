// Package refusalcount counts refused submits by time, account and reason, over all nodes.
//
//	class.go  says what each reason means for the message
//	tally.go  holds one node's sums for each minute and hour
//	count.go  adds up the sums of all nodes for a period
//
// Package bridge/journal/refusallog stores the records, and passes them to a [Tally]. A count reads
// only those sums in memory. So it never waits for the disk, and a million refusals cost no more
// than the minutes and hours in which they happened.
package refusalcount

import "smppbridge/bridge/observe/refusal"

// A Class says what a refusal means for the message.
type Class string

// These are the classes.
const (
	Lost     Class = "lost"     // the message was wanted, but is not sent until an operator or the client's team acts
	Retried  Class = "retried"  // the client is asked to slow down, and repeats the submit
	Intended Class = "intended" // the message must not be sent
)

// ClassOf returns the class of a reason, given its name. A reason of a newer version is Lost.
func ClassOf(reason string) Class {
	switch {
	case refusal.IsRetried(reason):
		return Retried
	case refusal.IsIntended(reason):
		return Intended
	}
	return Lost
}

// A Sum is a number of refusals for each class.
type Sum struct {
	Lost     int64 `json:"lost"`
	Retried  int64 `json:"retried"`
	Intended int64 `json:"intended"`
}

// All returns the number of refusals of all classes.
func (s Sum) All() int64 { return s.Lost + s.Retried + s.Intended }

// Add adds n refusals of a class.
func (s *Sum) Add(class Class, n int64) {
	switch class {
	case Retried:
		s.Retried += n
	case Intended:
		s.Intended += n
	default:
		s.Lost += n
	}
}

// Plus returns the sum of s and other.
func (s Sum) Plus(other Sum) Sum {
	return Sum{s.Lost + other.Lost, s.Retried + other.Retried, s.Intended + other.Intended}
}
