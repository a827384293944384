package setupcmd

import (
	"testing"

	"smppbridge/cmd/internal/daemontest"
)

func TestMain(m *testing.M) {
	daemontest.ClearEnvironment()
	m.Run()
}
