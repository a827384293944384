// Command aliyunsim simulates Alibaba Cloud's SMS API on a local port. See package
// bridge/provider/sim/aliyunsim for its features and the control endpoints under /sim/.
package main

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/wording/terminal"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	root := command()
	terminal.Attach(root, os.Args[1:])
	if err := root.ExecuteContext(ctx); err != nil {
		stop()
		os.Exit(1)
	}
}

// options holds the flag values.
type options struct {
	listen      []string
	profile     string
	reportURL   string
	reportQueue string
	certFile    string
	incomingURL string
	key, secret string
	registry    string
	nightCode   string
	seed        uint64
	latency     time.Duration
	reportDelay time.Duration
	pushTimeout time.Duration
	noURLCheck  bool
	qps         int
	ledgerLimit int
	noLimits    bool
	noOutIDs    bool
	tls         bool
	filing      aliyunsim.FilingConfig

	international bool

	keepsQPS, keepsReportDelay bool // whether these flags were given, and so override the profile
}

func command() *cobra.Command {
	var o options
	c := &cobra.Command{
		Use:   "aliyunsim",
		Short: "Simulate Alibaba Cloud's SMS API (Dysmsapi 2017-05-25) on a local port",
		Long: "Simulate Alibaba Cloud's SMS API (Dysmsapi 2017-05-25) on a local port. No real SMS is sent.\n\n" +
			"The paths under /sim/ on the same port inject faults and show executed messages and counters.\n" +
			"They need no authentication, so do not expose this port to other users.",
		Args:         cobra.NoArgs,
		SilenceUsage: true,
		RunE: func(c *cobra.Command, _ []string) error {
			o.keepsQPS = c.Flags().Changed("qps")
			o.keepsReportDelay = c.Flags().Changed("report-delay")
			return run(c.Context(), o, c.OutOrStdout())
		},
	}
	f := c.Flags()
	f.StringSliceVar(&o.listen, "listen", []string{"127.0.0.1:18080"}, "addresses to listen on; all serve the same API")
	f.StringVar(&o.profile, "profile", "", `"realistic": calls take 135 ms on average, quotas apply, and 97% of reports follow in 3 to 10 s`)
	f.StringVar(&o.reportQueue, "report-queue", "", "put the built-in account's delivery reports into the queue with this name")
	f.StringVar(&o.reportURL, "report-url", "", "push delivery reports to this URL")
	f.StringVar(&o.incomingURL, "incoming-url", "", "push incoming messages to this URL")
	f.StringVar(&o.key, "key", "sim-key", "AccessKey id of the built-in account")
	f.StringVar(&o.secret, "secret", "sim-secret", "AccessKey secret of the built-in account")
	f.StringVar(&o.registry, "registry", "", "JSON file with accounts and outcomes in place of the built-in account")
	f.StringVar(&o.nightCode, "night-code", "", "reject promotions with this code from 20:00 to 8:00 (UTC+8)")
	f.Uint64Var(&o.seed, "seed", 0, "random seed for injected faults")
	f.DurationVar(&o.latency, "latency", 0, "delay of each SendSms and SendBatchSms call")
	f.DurationVar(&o.reportDelay, "report-delay", 300*time.Millisecond, "delay before a message's delivery report")
	f.DurationVar(&o.pushTimeout, "push-timeout", aliyunsim.PushTimeout, "timeout of a push or a URL check")
	f.BoolVar(&o.noURLCheck, "no-url-check", false, "push without checking the URL by GET first")
	f.IntVar(&o.qps, "qps", -1, "calls per second for each API and account (negative: no limit, 0: Alibaba Cloud's quotas)")
	f.IntVar(&o.ledgerLimit, "ledger-limit", 1<<20, "maximum number of messages in the ledger (0: no limit)")
	f.BoolVar(&o.noLimits, "no-limits", false, "disable the rate limits per phone number")
	f.BoolVar(&o.noOutIDs, "no-out-ids", false, "leave the OutId out of QuerySendDetails and of delivery reports")
	f.BoolVar(&o.international, "international", false, "simulate Alibaba Cloud's international site (Dysmsapi 2018-05-01)")
	f.BoolVar(&o.tls, "tls", false, "serve HTTPS with a self-signed certificate")
	f.StringVar(&o.certFile, "write-cert", "", "with --tls: write the certificate to this `FILE`, for a client's SSL_CERT_FILE")
	f.BoolVar(&o.filing.Approve, "approve", false, "approve filed templates and signatures at once, without waiting for PUT /sim/audit")
	f.StringSliceVar(&o.filing.RejectWords, "reject-word", nil, "reject filed templates and signatures that contain one of these words")
	f.IntVar(&o.filing.Quota, "filing-quota", 100, "maximum number of templates that an account may file per day")
	return c
}

// run runs the simulator until ctx ends.
func run(ctx context.Context, o options, out io.Writer) error {
	cfg, err := o.config()
	if err != nil {
		return err
	}
	s, err := aliyunsim.New(cfg)
	if err != nil {
		return err
	}
	if len(o.listen) == 0 {
		return errors.New("listen: no address")
	}
	if o.certFile != "" {
		if err := writeCertificate(s, o.certFile); err != nil {
			return fmt.Errorf("write the certificate: %w", err)
		}
	}
	scheme := "http"
	if o.tls {
		scheme = "https"
	}
	list := make([]net.Listener, 0, len(o.listen))
	says := ""
	for _, addr := range o.listen {
		ln, err := (&net.ListenConfig{}).Listen(ctx, "tcp", addr)
		if err != nil {
			for _, open := range list {
				_ = open.Close()
			}
			return fmt.Errorf("listen: %w", err)
		}
		list = append(list, ln)
		says += fmt.Sprintf("aliyunsim listens on %s://%s (control: %s://%s/sim/)\n", scheme, ln.Addr(), scheme, ln.Addr())
	}
	_, _ = io.WriteString(out, says)
	return s.Run(ctx, list[0], list[1:]...)
}

func writeCertificate(s *aliyunsim.Server, path string) error {
	cert := s.Certificate()
	if cert == nil {
		return errors.New("--write-cert needs --tls")
	}
	return os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Raw}), 0o644)
}

// registry is the content of the --registry file.
type registry struct {
	Accounts []aliyunsim.Account          `json:"accounts"`
	Outcomes map[string]aliyunsim.Outcome `json:"outcomes"`
}

func (o options) config() (aliyunsim.Config, error) {
	cfg := aliyunsim.DevConfig()
	cfg.Accounts[0].Keys[0] = aliyunsim.Key{ID: o.key, Secret: o.secret}
	cfg.Accounts[0].ReportQueue = o.reportQueue
	if o.registry != "" {
		r, err := readRegistry(o.registry)
		if err != nil {
			return cfg, err
		}
		cfg.Accounts, cfg.Outcomes = r.Accounts, r.Outcomes
	}
	cfg.ReportURL, cfg.Reports.Delay, cfg.IncomingURL = o.reportURL, o.reportDelay, o.incomingURL
	cfg.Reports.Timeout, cfg.Incoming.Timeout, cfg.SkipURLCheck = o.pushTimeout, o.pushTimeout, o.noURLCheck
	cfg.Seed, cfg.TLS, cfg.LedgerLimit, cfg.Limits.Off = o.seed, o.tls, o.ledgerLimit, o.noLimits
	cfg.NightCode, cfg.Filing, cfg.International = o.nightCode, o.filing, o.international
	cfg.NoOutIDs = o.noOutIDs
	if cfg.QPS = map[string]int{"*": o.qps}; o.qps == 0 {
		cfg.QPS = nil
	}
	if o.latency > 0 {
		cfg.Faults = aliyunsim.Faults{{Kind: aliyunsim.FaultLatency, DelayMS: int(o.latency.Milliseconds())}}
	}
	cfg.Log = slog.New(slog.NewTextHandler(os.Stderr, nil))
	return o.withProfile(cfg)
}

func (o options) withProfile(cfg aliyunsim.Config) (aliyunsim.Config, error) {
	if o.profile == "" {
		return cfg, nil
	}
	if o.profile != "realistic" {
		return cfg, fmt.Errorf("unknown profile %q; allowed: realistic", o.profile)
	}
	realistic := cfg.Realistic()
	if o.keepsQPS {
		realistic.QPS = cfg.QPS
	}
	if o.keepsReportDelay {
		realistic.Reports = cfg.Reports
	}
	return realistic, nil
}

func readRegistry(path string) (r registry, err error) {
	file, err := os.Open(path)
	if err != nil {
		return r, fmt.Errorf("read the registry: %w", err)
	}
	defer func() { _ = file.Close() }()
	d := json.NewDecoder(file)
	d.DisallowUnknownFields()
	if err := d.Decode(&r); err != nil {
		return r, fmt.Errorf("read the registry %s: %w", path, err)
	}
	if len(r.Accounts) == 0 {
		return r, fmt.Errorf("read the registry %s: it has no accounts", path)
	}
	return r, nil
}
