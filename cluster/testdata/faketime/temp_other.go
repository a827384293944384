//go:build !linux

package faketime

import "os"

func tempRoot() string { return os.Getenv("GOTMPDIR") }
