// Package policytest tests whole nodes: changes of the policy and of templates, and texts that match no template.
package policytest

import (
	"testing"

	"smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestMain(m *testing.M) { nodetest.Main(m) }
