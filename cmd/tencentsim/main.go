// Command tencentsim simulates Tencent Cloud SMS on a local port. bridge/provider/tencent/README.md explains
// its use and the control endpoints under /sim/.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"smppbridge/bridge/provider/sim/tencentsim"
	"smppbridge/cmd/internal/wording/terminal"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	root := command()
	terminal.Attach(root, os.Args[1:])
	err := root.ExecuteContext(ctx)
	stop()
	if err != nil {
		os.Exit(1)
	}
}

func command() *cobra.Command {
	cfg := tencentsim.DevConfig()
	var listen, registry string
	c := &cobra.Command{
		Use: "tencentsim",
		Long: "Simulate Tencent Cloud SMS (API 2021-01-11) on a local port. No real SMS is sent.\n\n" +
			"The paths under /sim/ need no authentication, so do not expose this port to other users.",
		Args:         cobra.NoArgs,
		SilenceUsage: true,
		RunE: func(c *cobra.Command, _ []string) (err error) {
			if registry != "" {
				if cfg.Registry, err = readRegistry(registry); err != nil {
					return fmt.Errorf("read the registry: %w", err)
				}
			}
			ln, err := net.Listen("tcp", listen)
			if err != nil {
				return err
			}
			fmt.Fprintf(c.OutOrStdout(), "tencentsim listens on http://%s\n", ln.Addr())
			return tencentsim.New(cfg).Run(c.Context(), ln)
		},
	}
	f := c.Flags()
	f.StringVar(&listen, "listen", "127.0.0.1:18090", "address to listen on")
	f.StringVar(&registry, "registry", "", "JSON file that replaces the built-in templates and signatures")
	f.StringVar(&cfg.CallbackURL, "callback-url", "", "push delivery reports and replies to this URL")
	f.StringVar(&cfg.SecretID, "key", cfg.SecretID, "SecretId of the account")
	f.StringVar(&cfg.SecretKey, "secret", cfg.SecretKey, "SecretKey of the account")
	f.StringVar(&cfg.AppID, "app-id", cfg.AppID, "SdkAppId of the SMS application")
	f.DurationVar(&cfg.ReportDelay, "report-delay", cfg.ReportDelay, "delay before a message's delivery report")
	f.BoolVar(&cfg.Queues, "queues", false, "enable the queues for routes with \"pull: true\"")
	f.BoolVar(&cfg.QueryContext, "query-context", false, "include SessionContext in queried and pushed reports")
	f.BoolVar(&cfg.NoLimits, "no-limits", false, "disable the API's rate limits and the limits per phone number")
	f.Uint64Var(&cfg.Seed, "seed", 0, "random seed for injected faults")
	return c
}

func readRegistry(path string) (r tencentsim.Registry, err error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return r, err
	}
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	err = decoder.Decode(&r)
	return r, err
}
