// Package ratetest tests whole nodes: the rates of queries and of submits to a provider.
package ratetest

import (
	"testing"

	"smppbridge/cmd/smppbridged/internal/nodetest"
)

func TestMain(m *testing.M) { nodetest.Main(m) }
