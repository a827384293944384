package setupcmd

import (
	"testing"

	"smppbridge/cmd/internal/e2e/daemontest"
)

func TestMain(m *testing.M) {
	daemontest.ClearEnvironment()
	m.Run()
}
