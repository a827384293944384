package sendcmd

import (
	"errors"
	"net"
	"os"

	"github.com/fiorix/go-smpp/smpp/pdu"
	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/templatecmd"
	"smppbridge/configs/i18n"
	"smppbridge/smpp"
	"smppbridge/store/errcode"
)

// refusesText reports whether err suggests that the node refused the text of a submit_sm.
func refusesText(err error) bool {
	status, _ := errors.AsType[pdu.Status](err)
	return smpp.Status(status) == smpp.StatusInvDftMsgID || smpp.Status(status) == smpp.StatusInvMsgLen
}

// refusesText reports whether the receipt suggests that the node refused the message's text.
// The node accepts the parts of a long message before it can check the whole text. So a refusal
// arrives later, as a receipt with err:031. A receipt with only TLVs has no "err" field, and is
// recognized by the state REJECTD.
func (r receipt) refusesText() bool {
	return r.stat == "REJECTD" && (r.err == errcode.Template || r.err == "")
}

// explainRefusal asks the node's admin API why the text was refused, and prints the reason. A
// failure here does not change the command's exit code. The result reports whether the reason
// was printed.
func explainRefusal(cmd *cobra.Command, f sendFlags) bool {
	words := cli.TerminalLanguage(cmd)
	if !cmd.Flags().Changed("http") && os.Getenv(cli.HTTPEnv) == "" && !isLocal(f.addr) {
		// The message went to a remote node, but --http defaults to this machine. A node on this
		// machine may have a different policy, and would then give a wrong explanation.
		cmd.PrintErrln(words.Sprintf("no explanation: name the node's admin listener with --http, or run smppctl template explain on its machine"))
		return false
	}
	ask := templatecmd.ExplainFlags{Node: f.node, Account: f.systemID, Candidates: adminapi.DefaultCandidates}
	e, err := ask.Explain(cmd.Context(), words, f.text)
	switch {
	case err != nil:
	case e.Match != nil:
		err = i18n.Errorf("the node at %s finds template %s for this text", f.node.Address(), e.Match.Template)
	default:
		err = templatecmd.PrintExplanation(cmd.OutOrStdout(), words, &e)
	}
	if err != nil {
		cmd.PrintErrln(words.Sprintf("no explanation: %s", templatecmd.EscapeInvisible(words.CallError(err))))
	}
	return err == nil
}

// suggestFindRefused adds a hint about "smppctl find --refused" to the error of a refused submit.
func suggestFindRefused(err error, systemID string) error {
	if _, refused := errors.AsType[pdu.Status](err); refused {
		return i18n.Errorf("%w; for the reason, run smppctl find --refused --account %s", err, systemID)
	}
	return err
}

// isLocal reports whether host:port is known to be on this machine.
func isLocal(addr string) bool {
	host, _, _ := net.SplitHostPort(addr) // The command has already connected, so addr is valid.
	ip := net.ParseIP(host)
	return host == "" || host == "localhost" || ip.IsLoopback() || ip.IsUnspecified()
}
