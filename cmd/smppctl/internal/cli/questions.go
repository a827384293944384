package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"smppbridge/cmd/internal/wording/terminal"
	"smppbridge/configs/credfile"
	"smppbridge/configs/i18n"
	"smppbridge/configs/textfile"
)

// A Prompter reads answers from standard input, one per line. It shows prompts only on a terminal.
type Prompter struct {
	Cmd      *cobra.Command
	Lines    *bufio.Scanner
	Terminal bool
}

// ReadVisible reads one line, which a terminal shows.
func (p Prompter) ReadVisible(label string) (string, error) {
	if p.Terminal {
		p.Cmd.PrintErr(label, ": ")
	}
	if !p.Lines.Scan() {
		return "", i18n.Errorf("standard input has no line with the %s", label)
	}
	return strings.TrimPrefix(p.Lines.Text(), "\ufeff"), nil
}

// ReadHidden reads a line without showing it on the terminal. The terminal's settings are
// restored even if the user presses Ctrl-C.
func (p Prompter) ReadHidden(label string) (string, error) {
	answer, err := p.ReadHiddenBytes(label)
	return p.Text(answer), err
}

// Text converts the result of ReadHiddenBytes to UTF-8.
func (p Prompter) Text(typed string) string {
	if !p.Terminal {
		return typed
	}
	return terminal.Typed(typed)
}

// ReadHiddenBytes is like ReadHidden, but keeps the terminal's encoding.
func (p Prompter) ReadHiddenBytes(label string) (string, error) {
	if !p.Terminal {
		return p.ReadVisible(label)
	}
	fd := int(os.Stdin.Fd())
	state, err := term.GetState(fd)
	if err != nil {
		return "", i18n.Errorf("read the %s: %w", label, err)
	}
	stop := context.AfterFunc(p.Cmd.Context(), func() { _ = term.Restore(fd, state) })
	defer stop()
	p.Cmd.PrintErr(label, ": ")
	defer p.Cmd.PrintErrln()
	answer, err := term.ReadPassword(fd)
	return string(answer), err
}

// NewPrompter returns a Prompter that reads the command's standard input.
func NewPrompter(cmd *cobra.Command) Prompter {
	in := cmd.InOrStdin()
	return Prompter{cmd, bufio.NewScanner(in), terminal.File(in) == os.Stdin}
}

// AskYesOrNo asks on standard error, so that a script can capture the result. An empty answer
// gives the default.
func AskYesOrNo(cmd *cobra.Command, question string, otherwise bool) (bool, error) {
	cmd.PrintErr(question, map[bool]string{true: " [Y/n] ", false: " [y/N] "}[otherwise])
	line, _ := bufio.NewReader(cmd.InOrStdin()).ReadString('\n') // A closed input gives an empty answer.
	if !NewPrompter(cmd).Terminal {
		cmd.PrintErrln()
	}
	switch strings.ToLower(strings.TrimSpace(line)) {
	case "":
		return otherwise, nil
	case "y", "yes", "是":
		return true, nil
	case "n", "no", "否":
		return false, nil
	}
	return false, errors.New(Translate(cmd, "edit.yes_or_no"))
}

// ConfirmHint follows a question for [PromptForYes].
const ConfirmHint = " Type yes to confirm: "

// PromptForYes prints prompt, and reports whether the answer is "yes".
func PromptForYes(cmd *cobra.Command, prompt string) bool {
	fmt.Fprint(cmd.OutOrStdout(), prompt)
	line, _ := bufio.NewReader(cmd.InOrStdin()).ReadString('\n') // After a read error, an empty answer counts as "no".
	return strings.TrimSpace(line) == "yes"
}

// InputPassword reads the password from standard input. On a terminal, the input ends with Enter.
// The bytes are not converted, because a client of SMPP or CMPP must send the same ones.
func InputPassword(cmd *cobra.Command) (string, error) {
	p := NewPrompter(cmd)
	if !p.Terminal {
		return ReadPassword(cmd.InOrStdin())
	}
	typed, err := p.ReadHiddenBytes(TerminalLanguage(cmd).Text("user.password"))
	if err != nil {
		return "", err
	}
	return ReadPassword(strings.NewReader(typed))
}

// ReadPassword reads one line, which blank lines may follow. Its errors never contain the password.
func ReadPassword(r io.Reader) (string, error) {
	b, err := io.ReadAll(io.LimitReader(r, maxPasswordInput+1))
	if err != nil {
		return "", i18n.Errorf("read password: %w", err)
	}
	password, rest, _ := strings.Cut(credfile.Text(b), "\n")
	password = strings.TrimSuffix(password, "\r")
	switch {
	case textfile.LacksBOM(string(b)):
		return "", i18n.Errorf("read password: %w", textfile.ErrNoBOM)
	case password == "" && strings.TrimSpace(rest) == "":
		return "", i18n.Errorf("read password: the input is empty")
	case len(b) > maxPasswordInput:
		return "", i18n.Errorf("read password: more than %d bytes", maxPasswordInput)
	case strings.ContainsAny(password, "\x00\r") || strings.TrimSpace(rest) != "":
		return "", i18n.Errorf("read password: it has more than one line, or a NUL")
	}
	return password, nil
}

// MaxSMPPPassword is the maximum length of an SMPP password in octets, without the terminating NUL
// (SMPP 3.4, 5.2.2). A node accepts longer passwords, but some clients cannot send them.
const MaxSMPPPassword = 8

// maxPasswordInput is the maximum number of bytes that ReadPassword accepts.
const maxPasswordInput = 256
