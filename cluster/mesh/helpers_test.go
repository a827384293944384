package mesh

import (
	"testing"
	"time"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// waitTimeout is the timeout of every wait. It is long enough for a busy machine.
const waitTimeout = time.Minute
