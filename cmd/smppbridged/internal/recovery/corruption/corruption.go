// Package corruption recognizes the errors of a damaged state file or Raft log.
package corruption

import "errors"

// Advice tells the operator where the repair is described.
const Advice = `see "Damaged files" in the manual's recovery.md`

// Is reports whether err is about the content of such a file.
func Is(err error) bool {
	var file interface{ Damaged() bool }
	return errors.As(err, &file) && file.Damaged()
}
