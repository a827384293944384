// Package prefetch loads a file into the kernel's page cache with large sequential reads.
//
// When bbolt opens a file, it visits every page in use, and it disables the kernel's readahead.
// Without prefetching, each page that is not cached costs one disk request.
package prefetch
