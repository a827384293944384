package failovertest

import (
	"net/http"
	"testing"

	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
)

func startScripted(t *testing.T, kind string) *ScriptedProvider {
	ln := ListenAnywhere(t)
	p := &ScriptedProvider{Kind: kind, Addr: ln.Addr().String(), Sent: map[string]int{}, Failed: map[string]int{}}
	if kind != configs.KindSMPP {
		server := &http.Server{Handler: p}
		go server.Serve(ln)
		t.Cleanup(func() { server.Close() })
		return p
	}
	ServeConnections(t, ln, p.ServeSMPP)
	return p
}
