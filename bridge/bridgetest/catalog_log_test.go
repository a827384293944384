package bridgetest

import (
	"testing"

	"smppbridge/bridge/provider"
)

func TestCannotBeSentOnlyIfNoAccountHasIt(t *testing.T) {
	for kind, name := range map[string]string{"template": "SMS_2", "signature": "别的"} {
		inCatalog(t, catalogPolicy, func(_ *testing.T, r *rig, s *fakeCatalogs) {
			fields := `" ` + kind + "=" + name + " account="
			s.set(r, "a", name, provider.AuditAbsent)
			r.wantLogged(0, "cannot be sent")
			r.wantLogged(1, `level=INFO msg="`+kind+" not available in one account"+fields+"a state=absent")

			s.set(r, "b", name, provider.AuditWithdrawn)
			r.wantLogged(1, `level=WARN msg="`+kind+" cannot be sent"+fields+"b state=withdrawn")

			s.set(r, "a", name, provider.AuditPassed)
			r.wantLogged(1, kind+" can be sent again"+fields+"a")
			r.wantLogged(1, "cannot be sent")
		})
	}
}
