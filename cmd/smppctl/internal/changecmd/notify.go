package changecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/host/nodefiles"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/configs"
	"smppbridge/configs/credfile"
	"smppbridge/configs/textfile"
)

const notifyHelp = `Connect a DingTalk, WeCom or Feishu group, which then hears of serious problems. The command asks for
the bot's webhook URL and its secret. From a pipe, it reads the URL and the optional secret as two lines.
With --daily-at, an empty URL keeps the current bot. The node then sends a test notification.`

// robotFile is the name of a new notify.url_file.
const robotFile = "robot"

// A chatGroup is the task of "smppctl notify set".
type chatGroup struct{ dailyAt string }

// NewNotifySet returns the command "smppctl notify set".
func NewNotifySet() *cobra.Command {
	g := new(chatGroup)
	cmd := withSharedSteps(&cobra.Command{
		Use:     "set",
		Short:   "Connect a chat group, and send it a test notification",
		Long:    notifyHelp,
		Example: "  sudo smppctl notify set --daily-at 09:00",
		Args:    cobra.NoArgs,
	}, g)
	cmd.Flags().Var((*cli.NonEmpty)(&g.dailyAt), "daily-at", "`TIME` of the daily summary in UTC+8, such as 09:00, or none (default: unchanged)")
	return cmd
}

func (g *chatGroup) plan(s *session) error {
	old := s.change.Old.Notify
	dailyAt := cmp.Or(strings.TrimSpace(textfile.Fold(g.dailyAt)), old.DailyAt)
	if dailyAt == "none" {
		dailyAt = ""
	} else if hasShortHour := strings.Index(dailyAt, ":") == 1; hasShortHour {
		dailyAt = "0" + dailyAt
	}
	if _, err := configs.ParseTimeOfDay(dailyAt); err != nil {
		return s.fail("notify.bad_time")
	}
	content, err := readRobot(s)
	if err != nil {
		return err
	}
	if keepsRobot := content == "" && g.dailyAt != "" && old.URLFile != ""; !keepsRobot {
		if _, err := nodefiles.ParseRobot(content); err != nil {
			return s.fail("notify.bad_robot", err)
		}
		s.change.PutSecret(cmp.Or(old.URLFile, robotFile), []byte(content+"\n"))
	}
	if old.URLFile == "" {
		s.change.Set("notify.url_file", robotFile)
	}
	switch dailyAt {
	case old.DailyAt:
	case "":
		s.change.Remove("notify.daily_at")
	default:
		s.change.Set("notify.daily_at", dailyAt)
	}
	return nil
}

// readRobot returns the bot's URL and its optional secret, each on a line. A terminal shows neither,
// because the URL alone lets anyone post.
func readRobot(s *session) (string, error) {
	if !s.Terminal {
		piped, err := cli.ReadKeyFile(s.Cmd, "-")
		return oneValuePerLine(string(piped)), err
	}
	address, err := s.ReadHidden(s.text("notify.ask_url"))
	if err != nil {
		return "", err
	}
	robot, err := nodefiles.ParseRobot(address)
	if needsNoSecret := err != nil || robot.Service == nodefiles.WeCom || robot.Secret != ""; needsNoSecret {
		return oneValuePerLine(address), nil // The caller reports an invalid URL.
	}
	secret, err := s.ReadHidden(s.text("notify.ask_secret"))
	return oneValuePerLine(address + "\n" + secret), err
}

func oneValuePerLine(input string) string {
	return strings.Join(strings.Fields(credfile.Folded(input)), "\n")
}

// verify lets the node post, because only the node has the service's network.
func (*chatGroup) verify(ctx context.Context, s *session) error {
	_, err := adminapi.TestNotification.Call(ctx, s.node.admin, adminapi.Empty{}, nil)
	status, refusal := adminapi.EditRefusalOf(err)
	if refusal.Cause != "" && !refusal.IsUncertain(status) {
		return errors.New(cli.WordsOf(s.Cmd).EditError(status, refusal))
	}
	return err
}

func (*chatGroup) advise(s *session, isActive bool) {
	if isActive {
		fmt.Fprintln(s.Cmd.OutOrStdout(), cli.Translate(s.Cmd, "notify.tested"))
	} else {
		s.say("notify.test_later", s.adminCommand("notify test"))
	}
}
