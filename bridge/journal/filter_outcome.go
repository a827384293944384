package journal

import (
	"fmt"
	"strings"
	"time"

	"smppbridge/store"
)

// maxWaitingReceipts is the maximum number of undelivered receipts that a search loads into
// memory.
const maxWaitingReceipts = 200_000

// Outboxes gives access to the receipts that are not yet delivered to the clients. *store.Store
// implements it.
type Outboxes interface {
	OutboxAccounts() []string
	Outbox(account string, afterSeq uint64, limit int) ([]store.Receipt, error)
}

func (s *search) addSlower(duration string) error {
	if duration == "" {
		return nil
	}
	d, err := time.ParseDuration(duration)
	if err != nil || d < 0 {
		return BadQuery("bad_slower", "slower must be a duration such as 30s or 5m")
	}
	s.details = s.details.and(fmt.Sprint("handset_ms > ", d.Milliseconds()))
	return nil
}

// addReceipt limits the search to messages whose receipt is in the state f.Receipt. A
// concatenated message matches if one of its parts matches.
func (s *search) addReceipt(f Filter, scope Scope) error {
	const owners = "number IN (SELECT iif(whole, whole, number) FROM messages WHERE "
	switch result := strings.ToLower(f.Receipt); result {
	case "":
	case "waiting":
		outboxes := s.journal.cfg.Outboxes
		if outboxes != nil && scope != nil {
			outboxes = scopedOutboxes{outboxes, scope}
		}
		numbers, err := waitingReceipts(outboxes, f.Account)
		s.details = s.details.and(owners+"number IN (SELECT value FROM json_each(?)))", "["+joinNumbers(numbers)+"]")
		return err
	case store.ReceiptDelivered.String(), store.ReceiptRefused.String(), store.ReceiptExpired.String():
		s.details = s.details.and(owners+"instr(steps, ?))", " receipt "+result)
	default:
		return BadQuery("bad_receipt", "receipt must be waiting, delivered, refused or expired")
	}
	return nil
}

// waitingReceipts lists the account's messages whose receipts still wait for delivery. An empty
// account name selects all accounts.
func waitingReceipts(o Outboxes, account string) (numbers []store.Number, err error) {
	if o == nil {
		return nil, nil
	}
	for _, name := range o.OutboxAccounts() {
		for after, more := uint64(0), account == "" || name == account; more; {
			page, err := o.Outbox(name, after, MaxLimit)
			if err != nil {
				return nil, err
			}
			for _, r := range page {
				if after = r.Seq; !r.Incoming {
					numbers = append(numbers, r.Number)
				}
			}
			if len(numbers) > maxWaitingReceipts {
				return nil, BadQuery("many_receipts", "more than %d receipts wait, which is too many to search", maxWaitingReceipts)
			}
			more = len(page) == MaxLimit
		}
	}
	return numbers, nil
}
