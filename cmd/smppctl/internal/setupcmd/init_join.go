package setupcmd

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/internal/host/unit"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/doctor"
	"smppbridge/cmd/smppctl/internal/enroll"
	"smppbridge/cmd/smppctl/internal/setup"
	"smppbridge/configs/shell"
)

const joinWithin = time.Hour

// runJoin is "smppctl init --join". It gets the node's files from "smppctl cluster add".
func (s *firstSetup) runJoin() error {
	needless := ""
	s.Cmd.Flags().Visit(func(f *pflag.Flag) {
		if !slices.Contains([]string{"join", "dir", "listen", "yes", "dry-run", "lang"}, f.Name) {
			needless = f.Name
		}
	})
	if needless != "" {
		return s.fail("join.flag", needless)
	}
	folder, err := s.openFolder()
	if err != nil {
		return err
	}
	if s.dryRun {
		s.say("join.dry_run", folder.Dir)
		return nil
	}
	line, _ := s.ReadHidden(cli.Translate(s.Cmd, "init.join.token")) // A missing line is no token.
	token, err := enroll.ParseToken(line)
	if err != nil {
		return s.fail("join.bad_token")
	}
	ctx := s.Cmd.Context()
	cli.FinishAfterInterrupt(ctx) // to remove the files of the checks
	conn, err := s.awaitMember(ctx, folder, token)
	if err != nil {
		return err
	}
	defer conn.Close()
	var offer enroll.Offer
	if err := conn.Receive(ctx, &offer); err != nil {
		return s.fail("join.abandoned", err)
	}
	files, failures, err := s.checkOffer(ctx, folder, offer, conn.Arrival())
	if err := s.reply(conn, enroll.Reply{Findings: failures}, err); err != nil {
		return err
	}
	s.say("join.passed")
	if err := conn.Receive(ctx, new(enroll.Commit)); err != nil {
		return s.fail("join.abandoned", err)
	}
	started, err := s.install(context.WithoutCancel(ctx), folder, files)
	if err == nil && offer.MemberFollows {
		s.say("join.not_following", folder.Path(setup.ConfigFile))
	}
	return s.reply(conn, enroll.Reply{Started: started}, err)
}

// reply tells the member how a step has ended. It returns the step's error.
func (s *firstSetup) reply(conn *enroll.Conn, r enroll.Reply, stepErr error) error {
	if stepErr != nil {
		r.Error = s.explain(stepErr).Error()
	}
	if err := conn.Send(r); err != nil && stepErr == nil {
		return s.fail("join.lost", err)
	}
	return stepErr
}

func (s *firstSetup) awaitMember(ctx context.Context, folder *setup.Folder, token enroll.Token) (*enroll.Conn, error) {
	// The folder has passed, so a running service is a node that has never joined. It holds the port.
	if folder.Service && setup.ServiceRuns(ctx) {
		if err := setup.Systemctl(ctx, "stop"); err != nil {
			return nil, err
		}
	}
	l, err := net.Listen("tcp", net.JoinHostPort("", strconv.Itoa(token.Port)))
	if err != nil {
		return nil, s.fail("join.port", err)
	}
	s.say("join.waiting", strconv.Itoa(token.Port))
	ctx, cancel := context.WithTimeout(ctx, joinWithin)
	defer cancel()
	silence := time.AfterFunc(UnreachedAfter, func() { s.say("join.unreached", strconv.Itoa(token.Port)) })
	defer silence.Stop()
	conn, err := token.Accept(ctx, l, func(from net.Addr) { s.say("join.refused", from.String()) })
	if err != nil {
		return nil, s.fail("join.nobody", strconv.Itoa(token.Port))
	}
	return conn, nil
}

// checkOffer runs the checks of "smppctl doctor" on the offered files, and prints what it finds.
func (s *firstSetup) checkOffer(ctx context.Context, folder *setup.Folder, offer enroll.Offer, arrival net.IP) (files []setup.File, failures []doctor.Finding, err error) {
	if files, err = folder.Adopt(offer.Bundle, arrival); err != nil {
		return nil, nil, err
	}
	var findings []doctor.Finding
	err = folder.Rehearse(files, func(dir string) {
		o := doctorOptions(filepath.Join(dir, setup.ConfigFile))
		o.Endpoints, o.Words = offer.Endpoints, cli.TerminalLanguage(s.Cmd)
		for _, f := range doctor.Run(ctx, o) {
			f.Text, f.Advice = strings.ReplaceAll(f.Text, dir, folder.Dir), strings.ReplaceAll(f.Advice, dir, folder.Dir)
			if f.Result != doctor.OK {
				findings = append(findings, f)
			}
		}
	})
	if err := errors.Join(err, ctx.Err(), PrintChecks(s.Cmd, findings, false)); err != nil {
		return nil, nil, err
	}
	failures = slices.DeleteFunc(findings, func(f doctor.Finding) bool { return f.Result != doctor.Fail })
	if len(failures) > 0 {
		return nil, failures, s.fail("join.failed")
	}
	return files, nil, nil
}

// install writes the files, and starts the service if there is one.
func (s *firstSetup) install(ctx context.Context, folder *setup.Folder, files []setup.File) (started bool, err error) {
	if err := folder.Write(files); err != nil {
		return false, err
	}
	var names []string
	for _, f := range files {
		names = append(names, f.Name)
	}
	s.say("wrote", strings.Join(names, ", "), folder.Dir)
	if addr := folder.Node.SMPP.Listen; addr != "" {
		s.say("join.clients", nodefiles.ReachableAddr(addr))
	}
	s.saySocket(folder)
	if !folder.Service || !unit.HasSystemd() {
		s.say("start", DaemonProgram()+" run --config "+shell.Quote(folder.Path(setup.ConfigFile)))
		return false, nil
	}
	if err := setup.Systemctl(ctx, "enable", "start"); err != nil {
		return false, fmt.Errorf("%w\n%s", err, cli.Translate(s.Cmd, "cluster.see_log"))
	}
	s.say("join.started")
	return true, nil
}

const (
	// InstallWithin limits the installation on a new machine, including the start of the service.
	InstallWithin = 5 * time.Minute
	// UnreachedAfter is when "cluster add" and "init --join" say that the member has not reached the new machine.
	UnreachedAfter = 20 * time.Second
)
