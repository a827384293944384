package lookup

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
)

// findWithReceiptIDs is like Journal.Find, but knows which accounts get decimal ids in their receipts.
// Such an id can also be the whole message_id of another message, and the journal would find only
// that one.
func (m Messages) findWithReceiptIDs(ctx context.Context, q journal.Query) (journal.Page, error) {
	if strings.HasPrefix(q.ID, adminapi.ReceiptIDPrefix) {
		return m.findByReceiptID(ctx, q)
	}
	page, err := m.Journal.Find(ctx, q)
	if paged := q.After != "" || page.Next != ""; err != nil || q.ID == "" || paged {
		return page, err
	}
	q.ID, q.NoWait = adminapi.ReceiptIDPrefix+q.ID, true
	decimal, err := m.findByReceiptID(ctx, q)
	further := slices.DeleteFunc(decimal.Messages, func(r journal.Record) bool {
		return slices.ContainsFunc(page.Messages, func(found journal.Record) bool { return found.Ref() == r.Ref() })
	})
	if len(further) == 0 {
		return page, err
	}
	if q.ExactID {
		return journal.Page{}, fmt.Errorf("%w: the id is a message_id and the decimal id of a receipt; name the account, or write %s", journal.ErrBadQuery, q.ID)
	}
	page.Messages = append(page.Messages, further...)
	slices.SortStableFunc(page.Messages, func(a, b journal.Record) int { return b.AcceptedAt.Compare(a.AcceptedAt) })
	return page, err
}

// findByReceiptID searches for an id with the adminapi.ReceiptIDPrefix.
func (m Messages) findByReceiptID(ctx context.Context, q journal.Query) (journal.Page, error) {
	page, err := m.Journal.Find(ctx, q)
	if len(page.Messages) == 0 {
		return page, err
	}
	accounts := policytext.Parse(m.Store.Policy().Doc).Accounts
	page.Messages = slices.DeleteFunc(page.Messages, func(r journal.Record) bool {
		return !slices.ContainsFunc(accounts, func(a configs.Account) bool {
			return a.SystemID == r.Account && a.Receipt.ID == configs.ReceiptDecimal
		})
	})
	return page, err
}
