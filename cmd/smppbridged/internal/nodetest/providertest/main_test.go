// Package providertest tests whole nodes: the calls to providers, their failures, and delivery reports.
package providertest

import (
	"testing"

	"smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestMain(m *testing.M) { nodetest.Main(m) }
