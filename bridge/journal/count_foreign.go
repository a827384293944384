package journal

import (
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/store/errcode"
)

// This file computes Group.ForeignErrs. Only the table "messages" has the provider's code, which
// tells an SMSC's err from ours.

func defineIsForeign(conn *sqlite3.Conn) error {
	return conn.CreateFunction("is_foreign", 2, 0, func(ctx sqlite3.Context, arg ...sqlite3.Value) {
		ctx.ResultBool(errcode.Cause(arg[0].Text(), arg[1].Text()) == errcode.Foreign)
	})
}

func (c *groupCounter) isByErr() bool {
	return slices.Contains(c.by, "err") || slices.Contains(c.by, "error")
}

// foreignSQL returns what a row of "messages" adds to Group.ForeignErrs. It needs defineIsForeign.
func (c *groupCounter) foreignSQL() string {
	if !c.isByErr() {
		return "0"
	}
	return "iif(err > '000', is_foreign(err, code), 0)"
}

// smscErrs returns an SQL list of the errs whose messages must be read one by one, because some took
// an SMPP route. The other errs keep the speed of the tables of sums.
func (c *groupCounter) smscErrs(conn *sqlite3.Conn, oldestVersion uint64) (string, error) {
	if !c.isByErr() {
		return "", nil
	}
	mayUseSMSC := c.journal.cfg.MayUseSMSC
	var errs []string
	err := c.keys.and("err > '000' AND route <> ''").each(conn, "DISTINCT err, route FROM counts", "", func(s *sqlite3.Stmt) bool {
		if mayUseSMSC == nil || mayUseSMSC(oldestVersion, s.ColumnText(1)) {
			errs = append(errs, sqlite3.Quote(s.ColumnText(0)))
		}
		return true
	})
	return strings.Join(errs, ","), err
}
