package journal

import (
	"slices"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/store/errcode"
)

// This file computes Group.ForeignErrs. Only the table "messages" has the provider's code, which
// tells an SMSC's err from ours.

// allErrsSQL lists the errs of a day.
const allErrsSQL = "SELECT err FROM counts WHERE err > '000'"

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

// hidesForeignErrs reports whether the failures of a day with these policy versions must be read one
// by one. A site without an SMPP route keeps the speed of the tables of sums.
func (c *groupCounter) hidesForeignErrs(versions []uint64) bool {
	mayUseSMSC := c.journal.cfg.MayUseSMSC
	return c.isByErr() && (mayUseSMSC == nil || slices.ContainsFunc(versions, mayUseSMSC))
}
