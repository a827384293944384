package setupcmd

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"os"
	"os/user"
	"strconv"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"smppbridge/bridge/provider"
	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/setup"
	"smppbridge/configs"
	"smppbridge/configs/shell"
)

// laterChoices are the flags whose questions only a terminal gets. Scripts pipe their answers to the
// other questions, and must not need more.
type laterChoices struct {
	api, cmpp   string
	ownPassword bool
}

func (s *firstSetup) addLaterFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&s.price, "price", "", "price of one segment to the mainland, for bills and budgets (default: none)")
	f.BoolVar(&s.ownPassword, "password", false, "read the client's existing password from standard input, after the other answers")
	f.Var((*cli.NonEmpty)(&s.api), "api", "also open the HTTP API at this address, such as 127.0.0.1:8775")
	f.Var((*cli.NonEmpty)(&s.cmpp), "cmpp", "also open CMPP at this address, such as 0.0.0.0:7890")
}

// canAsk reports whether a person can answer the question of a flag.
func (s *firstSetup) canAsk(flag string) bool {
	return s.Terminal && !s.yes && !s.inputEnded && !s.Cmd.Flags().Changed(flag)
}

// askUntilValid is like ask, but passes the answer to accept. On a terminal, it shows the error and
// asks again.
func (s *firstSetup) askUntilValid(accept func(answer string) error, flag, value string, args ...any) error {
	for {
		err := accept(s.ask(flag, value, args...))
		if err == nil || !s.canAsk(flag) {
			return err
		}
		fmt.Fprintln(s.Cmd.OutOrStdout(), err)
	}
}

// askOnTerminal is like askUntilValid, but reads nothing from a pipe.
func (s *firstSetup) askOnTerminal(accept func(answer string) error, flag, value string) error {
	if !s.canAsk(flag) {
		return accept(value)
	}
	return s.askUntilValid(accept, flag, value)
}

// checkPolicyWith lets a person correct an answer that would make the policy invalid.
func (s *firstSetup) checkPolicyWith(folder *setup.Folder, c provider.Catalog, flag string) error {
	if !s.canAsk(flag) {
		return nil // The check of the final policy gives the error.
	}
	hash, err := policytext.HashPassword(rand.Text())
	if err != nil {
		return err
	}
	probe := s.firstPolicy
	if flag == "account" { // These come later, and their flags can be wrong.
		probe.sign, probe.reportQueue, probe.replyQueue = "", "", ""
	}
	doc, err := probe.document(c, hash)
	if err == nil {
		_, _, err = nodefiles.CheckPolicy(folder.Node, setup.PolicyFile, doc)
	}
	faults, _ := errors.AsType[configs.Faults](err)
	for _, f := range faults {
		if strings.HasPrefix(f.Key, flag+"s[") {
			return s.fail("bad_"+flag, f.Msg)
		}
	}
	return nil
}

// splitQueues sorts the typed names of queues by their kind, with which Alibaba Cloud ends them. It never
// derives one name from the other, because reading a queue deletes another application's messages.
// Two names of one kind stay joined, so that the policy's check refuses them.
func splitQueues(answer string) (reports, replies string) {
	isSeparator := func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",;，；、", r) }
	var ofReports, ofReplies []string
	for _, name := range strings.FieldsFunc(answer, isSeparator) {
		switch {
		case name == "none":
		case strings.HasSuffix(strings.ToLower(name), "smsup"):
			ofReplies = append(ofReplies, name)
		default:
			ofReports = append(ofReports, name)
		}
	}
	return strings.Join(ofReports, ","), strings.Join(ofReplies, ",")
}

func (s *firstSetup) acceptPrice(answer string) error {
	price, ok := policytext.ParsePrice(strings.TrimSuffix(answer, "none"))
	if !ok {
		return s.fail("bad_price")
	}
	s.price = ""
	if price > 0 {
		s.price = strconv.FormatFloat(price, 'f', -1, 64)
	}
	return nil
}

// choosePassword returns the client's existing password, or a random one.
func (s *firstSetup) choosePassword() (string, error) {
	for s.ownPassword || s.canAsk("password") {
		typed, err := s.ReadHiddenBytes(cli.Translate(s.Cmd, "init.ask.password"))
		switch {
		case err != nil && s.ownPassword:
			return "", s.fail("no_password")
		case policytext.IsPassword(typed):
			s.ownPassword = true
			return typed, nil
		case !s.Terminal:
			return "", errors.New(cli.Translate(s.Cmd, "api_error.password"))
		case typed == "":
			s.ownPassword = false
			return rand.Text()[:cli.MaxSMPPPassword], nil
		}
		s.Cmd.PrintErrln(cli.Translate(s.Cmd, "api_error.password"))
	}
	return rand.Text()[:cli.MaxSMPPPassword], nil
}

// classLines returns the entries of a new policy's classes.
func (f *firstPolicy) classLines() string {
	var cost, others string
	if f.price != "" { // Messages abroad have other prices.
		cost, others = ", cost: "+f.price, "  notice: {cost: "+f.price+"}\n"
	}
	if f.forNode {
		others += `  promotion: {hours: "08:00-20:00"` + cost + "} # Alibaba Cloud takes promotions only in these hours\n"
	}
	return "  otp: {newest_only: true" + cost + "} # a code that is late never follows a newer one\n" + others
}

// sayLaterSteps prints what a user needs on the second day.
func (s *firstSetup) sayLaterSteps(folder *setup.Folder) {
	node := folder.Node
	if host, port, _ := net.SplitHostPort(node.HTTP.Listen); net.ParseIP(host).IsLoopback() {
		s.say("ssh", fmt.Sprintf("ssh -L %s:%s %s", port, node.HTTP.Listen, sshTarget()))
	}
	if node.API.Listen != "" {
		s.say("api", node.API.Listen, cli.NodeCommand("config open api", folder.Path(setup.ConfigFile)))
	}
	if node.CMPP.Listen != "" {
		s.say("cmpp", nodefiles.ReachableAddr(node.CMPP.Listen))
	}
	s.say("texts", shell.Quote(s.systemID))
}

// sshTarget returns the arguments with which the user has logged in to this machine, as far as they are known.
func sshTarget() string {
	name := os.Getenv("SUDO_USER")
	if current, err := user.Current(); name == "" && err == nil {
		name = current.Username
	}
	host, _, _ := net.SplitHostPort(nodefiles.ReachableAddr(":22"))
	option := ""
	if fields := strings.Fields(os.Getenv("SSH_CONNECTION")); len(fields) == 4 { // the client's address and port, then the server's
		host = fields[2]
		if fields[3] != "22" {
			option = "-p " + shell.Quote(fields[3]) + " "
		}
	}
	return option + shell.Quote(cmp.Or(name, "root")) + "@" + shell.Quote(host)
}
