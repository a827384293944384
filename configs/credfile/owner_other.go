//go:build !unix

package credfile

import "io/fs"

// sharedByRoot is false on systems without Unix file owners.
func sharedByRoot(fs.FileInfo) bool { return false }
