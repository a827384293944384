package nodetest

import "testing"

func TestMain(m *testing.M) { Main(m) }
