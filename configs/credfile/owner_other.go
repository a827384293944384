//go:build !unix

package credfile

import "io/fs"

// sharedWithNode is false on systems without Unix file owners.
func sharedWithNode(fs.FileInfo, bool) bool { return false }
