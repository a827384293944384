package main

import (
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"
)

// maxInputFile is the maximum size of an input file, in bytes. Detecting the character encoding
// requires all lines, so the whole file is read into memory.
const maxInputFile = 1 << 30

// readInputFile returns the content of a file, or of standard input if name is "-".
func readInputFile(cmd *cobra.Command, name string) ([]byte, error) {
	in := cmd.InOrStdin()
	if name != "-" {
		file, err := os.Open(name)
		if err != nil {
			return nil, err
		}
		defer file.Close()
		in = file
	}
	data, err := io.ReadAll(io.LimitReader(in, maxInputFile+1))
	if len(data) > maxInputFile {
		return nil, fmt.Errorf("%s: the file is larger than 1 GiB; split it", name)
	}
	return data, err
}
