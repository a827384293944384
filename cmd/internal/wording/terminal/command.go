package terminal

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/mattn/go-isatty"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/text/encoding"
)

// Attach gives root its arguments in UTF-8, and returns them. It also converts each of root's
// standard streams that is a terminal.
func Attach(root *cobra.Command, args []string) []string {
	enc := localeEncoding()
	if enc == nil {
		root.SetArgs(args)
		return args
	}
	typed := args
	args, kept := decodeArguments(enc, root, args)
	root.SetArgs(args)
	if isTerminal(os.Stdin) {
		root.SetIn(&reader{file: os.Stdin, enc: enc})
	}
	if isTerminal(os.Stdout) {
		root.SetOut(newWriter(os.Stdout, enc, kept))
	}
	if isTerminal(os.Stderr) {
		root.SetErr(newWriter(os.Stderr, enc, kept))
		noteAmbiguous(root.ErrOrStderr(), enc, typed, kept)
	}
	return args
}

// noteAmbiguous names the arguments that were read as UTF-8, although they make sense in enc too.
func noteAmbiguous(out io.Writer, enc encoding.Encoding, args, kept []string) {
	for _, arg := range args {
		keepsBytes := slices.ContainsFunc(kept, func(value string) bool { return value != "" && strings.HasSuffix(arg, value) })
		if other := decode(enc, arg); other != arg && decodeArgument(enc, arg) == arg && !keepsBytes {
			fmt.Fprintf(out, "Note: an argument is valid UTF-8, so %q in it was not read as Chinese.\n", nonASCII.FindString(other))
		}
	}
}

func isTerminal(file *os.File) bool { return isatty.IsTerminal(file.Fd()) }

var (
	byteFlags = regexp.MustCompile(`^(.*-(file|ca|dir)|backup|catalog|config|cpuprofile|credentials|data|dir|drafts|http|` +
		`list|output|password|passwords|policy|progress|registry|rest|texts)$`)
	flagInUsage = regexp.MustCompile(`--[a-z-]+ [A-Z_]+`)
	fileInUsage = regexp.MustCompile(`\b(FILE|DIR|DRAFTS|TEXTS|NEW)\b`)
)

// KeepsBytes reports whether a flag's value is a path or an SMPP password, which is never converted.
func KeepsBytes(flag *pflag.Flag) bool { return byteFlags.MatchString(flag.Name) }

// takesFiles reports whether the usage line shows paths as the command's positional arguments.
func takesFiles(cmd *cobra.Command) bool {
	return fileInUsage.MatchString(flagInUsage.ReplaceAllString(cmd.Use, ""))
}

// decodeArguments converts the texts in a command line. It also returns the values that keep their bytes.
func decodeArguments(enc encoding.Encoding, root *cobra.Command, args []string) (decoded, kept []string) {
	cmd, _, _ := root.Find(args) // Cobra reports the error when it runs the command.
	decoded = slices.Clone(args)
	flagsEnded := false
	for i := 0; i < len(args); i++ {
		flagsEnded = flagsEnded || args[i] == "--"
		prefix, keep := "", takesFiles(cmd)
		if flag, name := valueFlag(cmd, args[i]); flag != nil && !flagsEnded {
			prefix, keep = name, KeepsBytes(flag)
			if valueFollows := name == args[i] && !strings.HasSuffix(name, "="); valueFollows && i+1 < len(args) {
				prefix = ""
				i++
			}
		}
		if value := args[i][len(prefix):]; keep {
			kept = append(kept, value)
		} else {
			decoded[i] = prefix + decodeArgument(enc, value)
		}
	}
	return decoded, kept
}

// valueFlag returns the flag that arg begins with, if that flag takes a value. The prefix is like
// "--text", "--text=" or "-o".
func valueFlag(cmd *cobra.Command, arg string) (flag *pflag.Flag, prefix string) {
	switch {
	case strings.HasPrefix(arg, "--"):
		prefix = strings.SplitAfter(arg, "=")[0]
		flag = cmd.Flag(strings.Trim(prefix, "-="))
	case strings.HasPrefix(arg, "-") && len(arg) > 1:
		prefix = arg[:2]
		flag = cmd.Flags().ShorthandLookup(arg[1:2])
	}
	if flag == nil || flag.NoOptDefVal != "" {
		return nil, ""
	}
	return flag, prefix
}
