package journal

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/bridge/provider"
	"smppbridge/store/errcode"
)

// The day files store the price of every message that a provider accepted, and store a cancelled
// message as failed. Queries derive which messages were free or cancelled. So the rules also
// hold for the days that an older version wrote.
const (
	// cancelledSQL selects the cancelled messages. The tables of sums lack the column "ending",
	// which matters only if Config.FailsWith000 says so.
	cancelledSQL = "(state = 'failed' AND err = '000' AND ending = 4)"
	// stateSQL computes Record.State.
	stateSQL = "iif(" + cancelledSQL + ", '" + StateCancelled + "', state)"
	// reportedErrSQL selects the messages that a provider accepted and then reported as not
	// delivered. The err 099 means that no report came.
	reportedErrSQL = "err > '000' AND err <> '" + errcode.Uncertain + "' AND segments > 0"
	undeliveredSQL = reportedErrSQL + " AND state <> 'delivered'"
)

// isFree reports whether a message that matches undeliveredSQL costs nothing.
func (j *Journal) isFree(policy int64, template, route, phone string) bool {
	return j.cfg.Free != nil && j.cfg.Free(uint64(policy), template, route, phone == ErasedPhone || provider.IsMainlandMobile(phone))
}

// billed returns the record of a row. If the message was free, its price moves to FreeCost.
func (j *Journal) billed(r foundRow) Record {
	if r.undelivered && j.isFree(r.policy, r.Template, r.Route, r.Phone) {
		r.Cost, r.FreeCost = 0, r.Cost
	}
	return r.Record
}

// freeMessageSQL selects the free rows of the table "messages". It needs defineIsFree.
const freeMessageSQL = undeliveredSQL + " AND is_free(policy, template_code, route, phone)"

func (j *Journal) defineIsFree(conn *sqlite3.Conn) error {
	return conn.CreateFunction("is_free", 4, 0, func(ctx sqlite3.Context, arg ...sqlite3.Value) {
		ctx.ResultBool(j.isFree(arg[0].Int64(), arg[1].Text(), arg[2].Text(), arg[3].Text()))
	})
}

// correctionsSQL returns the expressions for the last four values of groupSums.
func correctionsSQL(cancelled, free, foreign string) string {
	return ", " + cancelled + ", iif(" + free + ", segments, 0), iif(" + free + ", cost, 0), " + foreign
}

// policyVersions returns the versions under which a day's messages were accepted.
func policyVersions(conn *sqlite3.Conn) (versions []uint64, _ error) {
	first, errFirst := selectInt(conn, "SELECT policy FROM messages ORDER BY number LIMIT 1")
	last, errLast := selectInt(conn, "SELECT policy FROM messages ORDER BY number DESC LIMIT 1")
	for v := min(first, last); v <= max(first, last); v++ {
		versions = append(versions, uint64(v))
	}
	return versions, cmp.Or(errFirst, errLast)
}

// hidesFailures reports whether the tables of sums may hold failures that look like cancelled
// messages.
func (c *groupCounter) hidesFailures(conn *sqlite3.Conn, versions []uint64) (bool, error) {
	if fails := c.journal.cfg.FailsWith000; fails != nil && !slices.ContainsFunc(versions, fails) {
		return false, nil
	}
	return c.keys.and("err = '000' AND failed > 0").inCounts(conn)
}

// hidesUnpriced reports whether the query groups by "priced", and a row of the table "counts" may
// mix messages with and without a price. That happens only on a day when a price began or ended.
// If the versions with the price are deleted, the sums must do, or most old days would be slow.
func (c *groupCounter) hidesUnpriced(conn *sqlite3.Conn, versions []uint64) (bool, error) {
	cost := c.journal.cfg.Cost
	if cost == nil || len(versions) < 2 || !slices.Contains(c.by, "priced") {
		return false, nil
	}
	type way struct{ template, route string }
	priced := map[way]bool{}
	err := c.keys.and("cost > 0").each(conn, "template_code, route FROM counts", "", func(s *sqlite3.Stmt) bool {
		priced[way{s.ColumnText(0), s.ColumnText(1)}] = true
		return true
	})
	for w := range priced {
		var with, without bool
		for _, v := range versions {
			price, _ := cost(v, w.template, w.route, 1) // A deleted version gives 0.
			with, without = with || price > 0, without || price == 0
		}
		if with && without {
			return true, err
		}
	}
	return false, err
}

// freeErrs sorts the errs of a day's matching messages, so that a count can still use the tables
// of sums. All sent messages with an err in "free" were free. Only some messages with an err in
// "mixed" may be, so they must be read one by one. Both results are SQL lists.
func (c *groupCounter) freeErrs(conn *sqlite3.Conn, versions []uint64) (free, mixed string, err error) {
	isFree := c.journal.cfg.Free
	if isFree == nil {
		return "", "", nil
	}
	someFree, someCharged := map[string]bool{}, map[string]bool{}
	err = c.keys.and(reportedErrSQL).each(conn, "err, template_code, route, delivered FROM counts", "", func(s *sqlite3.Stmt) bool {
		code, template, route := s.ColumnText(0), s.ColumnText(1), s.ColumnText(2)
		for _, v := range versions {
			someFree[code] = someFree[code] || isFree(v, template, route, true)
			someCharged[code] = someCharged[code] || !isFree(v, template, route, false) || s.ColumnInt64(3) > 0
		}
		return true
	})
	var frees, mixeds []string
	for code, some := range someFree {
		if some && someCharged[code] {
			mixeds = append(mixeds, sqlite3.Quote(code))
		} else if some {
			frees = append(frees, sqlite3.Quote(code))
		}
	}
	slices.Sort(frees)
	slices.Sort(mixeds)
	return strings.Join(frees, ","), strings.Join(mixeds, ","), err
}
