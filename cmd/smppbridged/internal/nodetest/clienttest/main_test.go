// Package clienttest tests whole nodes: SMPP, CMPP and HTTP clients, their limits, and webhooks.
package clienttest

import (
	"testing"

	"smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestMain(m *testing.M) { nodetest.Main(m) }
