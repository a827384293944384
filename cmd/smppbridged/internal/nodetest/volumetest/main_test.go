// Package volumetest tests whole nodes: lists of many messages, and hours of traffic.
package volumetest

import (
	"testing"

	"smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestMain(m *testing.M) { nodetest.Main(m) }
