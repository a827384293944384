package tencentsim

import (
	"context"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"net"
	"net/http"
	"sync"
	"time"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/bridge/provider/sim/forgetful"
	"smppbridge/bridge/state"
)

// Config describes the simulated Tencent Cloud account.
type Config struct {
	SecretID, SecretKey, AppID string
	Registry

	CallbackURL  string        // optional URL for delivery reports and SMS replies
	ReportDelay  time.Duration // time between a send request and its delivery report
	PushRetry    time.Duration // delay before a failed callback is retried
	Queues       bool          // enables PullSmsSendStatus and PullSmsReplyStatus
	QueryContext bool          // adds SessionContext to query results and to callbacks
	NoLimits     bool          // disables the API rate limits and the limits per phone number
	Seed         uint64        // seed for injected faults
	ForgetAfter  time.Duration // as in aliyunsim.Config
	Now          func() time.Time
}

// A Registry holds the account's templates and SMS signatures (sender names).
type Registry struct {
	Templates  []Template  `json:"templates"`
	Signatures []Signature `json:"signatures"`
	// Undeliverable lists the phone numbers to which delivery fails. Each key is a number that
	// starts with "+". The value is the carrier's error code for the delivery report.
	Undeliverable map[string]string `json:"undeliverable"`
}

// A Template is a message text with the variables {1}, {2} and so on.
type Template struct {
	ID            uint64 `json:"id"`
	Text          string `json:"text"`
	Type          string `json:"type"`          // "otp", "marketing", or empty for a notice
	International int    `json:"international"` // destinations: 0 = mainland China, 1 = abroad, 3 = both
	Status        int    `json:"status"`        // review status: 0 = usable, 1 or 2 = pending, -1 = rejected
}

// A Signature is the sender name at the start of an SMS. It is valid either in mainland China
// or abroad. See Template for the values of International and Status.
type Signature struct {
	Name          string `json:"name"`
	International int    `json:"international"`
	Status        int    `json:"status"`
}

// DevConfig returns an account with one signature and three templates.
func DevConfig() Config {
	return Config{
		SecretID: "sim-key", SecretKey: "sim-secret", AppID: "1400000000",
		ReportDelay: 300 * time.Millisecond, PushRetry: 5 * time.Second, Now: time.Now,
		Registry: Registry{
			Signatures: []Signature{{Name: "速通银行"}, {Name: "速通银行", International: 1}},
			Templates: []Template{
				{ID: 1000001, Type: "otp", Text: "您的验证码是{1}，5分钟内有效，请勿泄露。"},
				{ID: 1000002, Text: "支出{1}元，账户尾号{2}。"},
				{ID: 1000003, Type: "otp", International: 1, Text: "Your code is {1}."},
			},
		},
	}
}

// A Server is a simulated API. It is safe for concurrent use.
type Server struct {
	cfg Config

	mu          sync.Mutex // guards the fields below
	callbackURL string
	faults      aliyunsim.Faults
	injected    map[aliyunsim.FaultKind]int
	random      *rand.Rand
	second      int64          // the second (Unix time) for which calls are being counted
	calls       map[string]int // number of calls per action in that second
	ledger      []*SMS
	byPhone     map[string][]*SMS
	refused     []refusal
	reportQueue []*SMS
	replyQueue  []object
	pushes      []push
}

type object = map[string]any

// New returns a Server. Base the configuration on DevConfig, which sets all required fields.
func New(cfg Config) *Server {
	return &Server{
		cfg: cfg, callbackURL: cfg.CallbackURL, random: rand.New(rand.NewPCG(cfg.Seed, 0)),
		injected: map[aliyunsim.FaultKind]int{}, calls: map[string]int{}, byPhone: map[string][]*SMS{},
	}
}

// Run serves the API on ln and sends callbacks until ctx ends.
func (s *Server) Run(ctx context.Context, ln net.Listener) error {
	var wg sync.WaitGroup
	defer wg.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	server := &http.Server{Handler: s.handler(), ReadHeaderTimeout: time.Minute, BaseContext: func(net.Listener) context.Context { return ctx }}
	forgetful.Install(server, s.cfg.ForgetAfter, (&chosenFault{Fault: aliyunsim.Fault{Kind: aliyunsim.FaultReset}}).disconnect)
	wg.Go(func() {
		for state.Sleep(ctx, pushInterval) {
			s.pushDue(ctx)
		}
		_ = server.Close()
	})
	if err := server.Serve(ln); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

func (s *Server) handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/{$}", s.serveAPI)
	mux.HandleFunc("GET /sim/ledger", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(encode(s.Ledger())) })
	mux.HandleFunc("GET /sim/injected", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(encode(s.Injected())) })
	mux.HandleFunc("PUT /sim/faults", withJSONBody(s.SetFaults))
	mux.HandleFunc("POST /sim/incoming", withJSONBody(s.Receive))
	mux.HandleFunc("POST /sim/reports/release", func(http.ResponseWriter, *http.Request) { s.ReleaseReports() })
	return http.MaxBytesHandler(mux, 1<<20)
}

func withJSONBody[T any](handle func(T) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var value T
		decoder := json.NewDecoder(r.Body)
		decoder.DisallowUnknownFields()
		err := decoder.Decode(&value)
		if err == nil {
			err = handle(value)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
		}
	}
}

func encode(value any) []byte {
	data, _ := json.Marshal(value) // The simulator's values can always be encoded.
	return append(data, '\n')
}
