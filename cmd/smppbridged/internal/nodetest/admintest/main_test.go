// Package admintest tests whole nodes: the admin API, its users, and the web console.
package admintest

import (
	"testing"

	"smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestMain(m *testing.M) { nodetest.Main(m) }
