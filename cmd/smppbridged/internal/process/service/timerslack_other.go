//go:build !linux

package service

import "errors"

// RaiseTimerSlack is not supported on this system.
func RaiseTimerSlack() error { return errors.ErrUnsupported }
