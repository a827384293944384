package access

import (
	"testing"
	"time"

	"smppbridge/cluster/testdata/faketime"
	"smppbridge/cmd/internal/adminapi"
)

// Another node of the cluster may have the identity provider's settings, and issue such a token.
func TestExternalLoginIsALimitedUserUntilItExpires(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		g := newGuard(t, nil)
		for _, validity := range []time.Duration{0, time.Hour} {
			_, err := g.state.Load().change(t.Context(), func(users *table) error {
				users.addToken(token{Name: "oidc:li", External: adminapi.View, Accounts: []string{"lab"}, Expires: time.Now().Add(validity).Unix()})
				return nil
			})
			if got := g.HasLimitedUsers(); err != nil || got != (validity > 0) {
				t.Errorf("with a token that is valid for %v: HasLimitedUsers() = %t, %v", validity, got, err)
			}
		}
	})
}
