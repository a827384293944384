package access

import (
	"net/http"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
)

// ErrOtherSite refuses a request that a foreign web page has caused.
var ErrOtherSite = wording.Refuse(http.StatusForbidden, "other_site")

var (
	errNoLogin  = wording.Refuse(http.StatusUnauthorized, adminapi.CauseNoLogin)
	errClosed   = wording.Refuse(http.StatusUnauthorized, adminapi.CauseNoUsers)
	errPassword = wording.Refuse(http.StatusUnauthorized, "wrong_password")
	errLocked   = wording.Refuse(http.StatusUnauthorized, "locked")
	errPlain    = wording.Refuse(http.StatusForbidden, "plain_http")
	errNoUser   = wording.Refuse(http.StatusNotFound, "no_user")
	errNoAdmin  = wording.Refuse(http.StatusConflict, "last_admin")
	errFull     = wording.Refuse(http.StatusConflict, "many_users")

	errMetricsToken = wording.Refuse(http.StatusUnauthorized, "metrics_token")
)
