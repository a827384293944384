//go:build !linux

package runas

import "errors"

// Try needs Linux.
func (User) Try(func()) error { return errors.ErrUnsupported }

// OwnNewFiles needs Linux.
func (User) OwnNewFiles() error { return errors.ErrUnsupported }
