// Package operationtest tests whole nodes: start and stop, clusters, clocks, and monitoring.
package operationtest

import (
	"testing"

	"smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestMain(m *testing.M) { nodetest.Main(m) }
