package changecmd

import (
	"context"
	"net"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/doctor"
	"smppbridge/cmd/smppctl/internal/setup"
	"smppbridge/configs"
	"smppbridge/configs/shell"
)

const openHelp = `Open the HTTP API, the CMPP port or the web console. ADDRESS is a port, a host or both. The default is
the configured port, or else the usual one, for other hosts too.

A port for other hosts gets HTTPS, with a self-signed certificate for this machine's addresses and each
--name. Loopback, CMPP and --insecure stay without TLS. Existing TLS and proxy settings never change.`

// A portOpening is the task of "smppctl config open".
type portOpening struct {
	request setup.PortRequest
	opened  setup.OpenedPort
}

// NewConfigOpen returns the command "smppctl config open".
func NewConfigOpen() *cobra.Command {
	p := new(portOpening)
	cmd := withSharedSteps(&cobra.Command{
		Use:   "open api|cmpp|console [ADDRESS]",
		Short: "Open the HTTP API, the CMPP port or the console",
		Long:  openHelp,
		Example: `  sudo smppctl config open api --name sms.example.com
  sudo smppctl config open api 127.0.0.1:8775
  sudo smppctl config open console`,
		Args: cobra.RangeArgs(1, 2),
		ValidArgsFunction: func(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
			if len(args) > 0 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return []string{setup.PortAPI, setup.PortCMPP, setup.PortConsole}, cobra.ShellCompDirectiveNoFileComp
		},
	}, p)
	cmd.Flags().StringSliceVar(&p.request.Names, "name", nil, "a further `HOST` name or address under which clients reach the port; repeatable")
	cmd.Flags().BoolVar(&p.request.Insecure, "insecure", false, "accept plain HTTP from other hosts; only for an isolated network")
	return cmd
}

func (p *portOpening) plan(s *session) (err error) {
	p.request.Port = s.Cmd.Flags().Arg(0)
	p.request.Address = s.Cmd.Flags().Arg(1)
	switch p.request.Port {
	case setup.PortAPI, setup.PortCMPP, setup.PortConsole:
	default:
		return s.fail("open.unknown")
	}
	if p.opened, err = s.change.OpenPort(p.request); err != nil {
		return err
	}
	if err := s.checkPort(p.opened.Key, p.opened.Listen); err != nil {
		return err
	}
	if p.becomesHTTPS(s) {
		s.say("open.breaks." + p.request.Port)
	}
	if p.opened.Renewed {
		s.say("open.renews", p.opened.CertFile)
	}
	if foreign := p.opened.ForeignAddresses; len(foreign) > 0 {
		files := configs.HTTPTLS{CertFile: p.opened.CertFile, KeyFile: p.opened.KeyFile}
		o := doctor.Options{File: s.change.File, Words: cli.WordsOf(s.Cmd)}
		f := doctor.ForeignCertificate(o, p.request.Port, p.opened.Listen, files, foreign)
		s.say("open.foreign", f.Text, f.Advice)
	}
	return nil
}

// becomesHTTPS reports whether a port that is in use without TLS gets it. A node that runs with other
// settings than the file's may still serve plain HTTP, if the file's certificate has never existed.
func (p *portOpening) becomesHTTPS(s *session) bool {
	if p.opened.CertFile == "" {
		return false
	}
	isServed := s.node != nil && s.node.setup.Listeners[p.opened.Key] != ""
	return p.opened.WasPlain || isServed && s.change.NewCertificate && s.node.setup.ConfigHash != s.change.OldHash
}

// verify has nothing to add, because a node that cannot open a configured port does not start.
func (*portOpening) verify(context.Context, *session) error { return nil }

func (p *portOpening) advise(s *session, _ bool) {
	address := nodefiles.ReachableAddr(p.opened.Listen)
	if _, port, _ := net.SplitHostPort(address); len(p.opened.Names) > 0 {
		address = net.JoinHostPort(p.opened.Names[0], port)
	}
	switch {
	case p.request.Port == setup.PortCMPP:
		s.say("open.cmpp", address)
	case p.opened.CertFile != "":
		s.say("open."+p.request.Port, "https://"+address+"/")
	default:
		s.say("open."+p.request.Port, "http://"+address+"/")
		p.sayWhoMayConnect(s)
	}
	if s.change.NewCertificate {
		s.say("open.trust."+p.request.Port, shell.Quote(p.opened.CertFile))
	}
	if p.request.Port == setup.PortConsole {
		s.say("open.login", s.adminCommand("user add admin --role admin"))
	}
}

// sayWhoMayConnect explains a plain HTTP port.
func (p *portOpening) sayWhoMayConnect(s *session) {
	switch {
	case p.opened.Loopback:
	case p.opened.Insecure:
		s.say("open.insecure")
	case p.opened.Proxied:
		s.say("open.proxied")
	}
}
