// Package operationtest tests whole nodes: start and stop, clusters, clocks, monitoring, and high volume.
package operationtest

import (
	"testing"

	"smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestMain(m *testing.M) { nodetest.Main(m) }
