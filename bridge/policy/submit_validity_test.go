package policy

import (
	"testing"
	"time"

	"smppbridge/configs"
	"smppbridge/store"
)

// The node that gets a submit sets its expiry, but the leader stamps its acceptance.
func TestClientExpiryToleratesASlowClock(t *testing.T) {
	t.Parallel()
	p := &Policy{Accounts: map[string]*Account{"a": {}}, Classes: configs.BuiltinClasses()}
	status := store.Status{AcceptedAt: fieldNow.UnixMilli()}
	for _, tt := range []struct {
		left      time.Duration
		isClients bool
	}{
		{24 * time.Hour, false},
		{24*time.Hour - 10*time.Minute, false},
		{23 * time.Hour, true},
	} {
		m := store.Message{Account: "a", Class: configs.ClassNotice, TemplateCode: "SMS_1", Expires: fieldNow.Add(tt.left).UnixMilli()}
		if got := p.ClientExpiry(nil, &m, &status) != 0; got != tt.isClients {
			t.Errorf("an expiry after %v counts as the client's: %t, want %t", tt.left, got, tt.isClients)
		}
	}
}
