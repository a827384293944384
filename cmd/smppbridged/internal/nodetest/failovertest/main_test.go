// Package failovertest tests whole nodes: how traffic moves between routes.
package failovertest

import (
	"testing"

	"smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestMain(m *testing.M) { nodetest.Main(m) }
