package notify

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/state/statetest"
	"smppbridge/cluster"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/problems"
	"smppbridge/cmd/smppbridged/internal/problems/sitetest"
	"smppbridge/configs"
)

const (
	minutesADay = 24 * 60
	batchMinute = 8 * 60 // A fifth of a day's messages comes in this minute.
)

// A siteFault turns a share of the attempts into one event.
type siteFault struct {
	name      string
	event     sitetest.Event
	share     float64
	onlyBatch bool
	alert     string // with the party that it must name
}

var siteFaults = []siteFault{
	{"empty balance", sitetest.NoBalance, 1, false, "route/sim/SmppbridgeRouteStopped"},
	{"revoked key", sitetest.KeyRevoked, 1, false, "route/sim/SmppbridgeRouteStopped"},
	{"one carrier blocks", sitetest.CarrierBlocks, 0.2, false, "account/otp/SmppbridgeMessagesFail"},
	{"wrong password", sitetest.WrongPassword, 1, false, "account/otp/SmppbridgeLoginsFail"},
	{"changed wording", sitetest.BadText, 1, false, "account/otp/SmppbridgeAccountRefused"},
	{"one wording of five", sitetest.BadText, 0.2, false, "account/otp/SmppbridgeAccountRefused"},
	{"changed long texts", sitetest.BadLongText, 0.1, false, "account/otp/SmppbridgeAccountRefused"},
	{"changed numbers", sitetest.BadNumber, 1, false, "account/otp/SmppbridgeAccountRefused"},
	{"refused batch", sitetest.BadText, 0.9, true, "account/otp/SmppbridgeAccountRefused"},
	{"reports stop", sitetest.NoReport, 1, false, "cluster//SmppbridgeNoReports"},
}

// A judgePlan says for how many days a site is healthy, and for how many it has each fault.
type judgePlan struct{ size, healthyDays, faultDays int }

// TestJudge plays sites against the real rules, and judges what their chat groups read. The whole
// plan needs JUDGE_SEED in the environment. A site of 4,560 sends four messages a minute.
func TestJudge(t *testing.T) {
	plans := []judgePlan{{200, 2, 1}, {5000, 28, 0}, {200_000, 1, 0}}
	seed, err := strconv.ParseUint(os.Getenv("JUDGE_SEED"), 10, 64)
	if err == nil {
		plans = []judgePlan{{200, 28, 3}, {4560, 1, 1}, {5000, 28, 3}, {200_000, 28, 3}}
	} else if testing.Short() {
		plans = []judgePlan{{200, 1, 0}, {5000, 1, 0}}
	}
	table := "| messages a day | fault | serious posts | minutes from the tenth harm | all-clears during the fault | right |\n" +
		strings.Repeat("| --- ", 6) + "|\n"
	row := func(size int, name string, alarms int64, delay, allClears any, right bool) {
		table += fmt.Sprintf("| %d | %s | %d | %v | %v | %t |\n", size, name, alarms, delay, allClears, right)
		if !right {
			t.Fail()
		}
	}
	for _, plan := range plans {
		size := plan.size
		synctest.Test(t, func(t *testing.T) {
			s := newJudgedSite(t, size, seed)
			s.play(plan.healthyDays * minutesADay)
			row(size, fmt.Sprintf("none in %d days", plan.healthyDays), s.alarms.Load(), "", "", s.alarms.Load() <= 1)
		})
		if plan.faultDays == 0 {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(sitetest.Harmless)) {
			synctest.Test(t, func(t *testing.T) {
				s := newJudgedSite(t, size, seed)
				s.nuisance = sitetest.Harmless[name]
				s.play(minutesADay)
				row(size, name+" for a day", s.alarms.Load(), "", "", s.alarms.Load() == 0)
			})
		}
		for _, f := range siteFaults {
			synctest.Test(t, func(t *testing.T) {
				s := newJudgedSite(t, size, seed)
				s.play(3*60 + s.random.IntN(8*60))
				s.fault = f
				s.alarms.Store(0)
				s.allClears.Store(0)
				s.play(plan.faultDays * minutesADay)
				if s.toldAt == 0 {
					row(size, f.name, s.alarms.Load(), "never", s.allClears.Load(), false)
					return
				}
				delay := s.toldAt - s.tenthAt
				row(size, f.name, s.alarms.Load(), delay, s.allClears.Load(), delay <= 30 && s.allClears.Load() == 0)
				s.fault = siteFault{}
				s.playUntilClear()
			})
		}
	}
	t.Logf("seed %d:\n%s", seed, table)
}

// TestJudgeRawCodes plays a healthy site whose carriers name no cause for 3% of the messages.
func TestJudgeRawCodes(t *testing.T) {
	days, allowed := 28, int64(8)
	seed, err := strconv.ParseUint(os.Getenv("JUDGE_SEED"), 10, 64)
	if err != nil {
		days, allowed = 1, 0
	}
	for name, event := range map[string]sitetest.Event{"prompt": sitetest.CarrierCode, "late": sitetest.LateCarrierCode} {
		synctest.Test(t, func(t *testing.T) {
			s := newJudgedSite(t, 5000, seed)
			s.fault = siteFault{event: event, share: 0.03}
			s.play(days * minutesADay)
			t.Logf("seed %d, %s codes: %d serious posts in %d days, of %d allowed", seed, name, s.alarms.Load(), days, allowed)
			if s.alarms.Load() > allowed {
				t.Fail()
			}
		})
	}
}

// A loneMember is a cluster of one node.
type loneMember struct{ *statetest.Cluster }

func (loneMember) ID() string                { return "n1" }
func (loneMember) Members() []cluster.Member { return []cluster.Member{{ID: "n1", Leader: true}} }

// A judgedSite has modelled metrics, and a real store, monitor and notifier.
type judgedSite struct {
	t       *testing.T
	size    int
	random  *rand.Rand
	cluster loneMember
	fault   siteFault
	// The nuisance is played once a minute, beside the traffic.
	nuisance []sitetest.Event

	node *sitetest.Node
	stop func()

	minute            int // since the first midnight
	harmed            int
	tenthAt, toldAt   int // minutes
	alarms, allClears atomic.Int64

	mu    sync.Mutex // guards posts
	posts []string   // the first line of each posted change
}

func newJudgedSite(t *testing.T, size int, seed uint64) *judgedSite {
	s := &judgedSite{t: t, size: size, random: rand.New(rand.NewPCG(seed, uint64(size))), minute: 6 * 60}
	s.cluster = loneMember{statetest.NewNode(t).Cluster.(*statetest.Cluster)}
	s.start()
	return s
}

// start starts the node, which remembers only its store.
func (s *judgedSite) start() {
	s.node = sitetest.NewNode(s.t)
	monitor := problems.New(problems.Options{
		Cluster: s.cluster, Store: s.cluster.Store, Metrics: s.node,
		Pauses: func() ([]policy.Pause, error) { return nil, nil }, Policy: func() *configs.Policy { return nil },
	})
	var list adminapi.Problems
	notifier := New(Options{
		Config: configs.Notify{Language: "en", URLFile: "unused"}, Cluster: s.cluster, Store: s.cluster.Store, Log: slog.New(slog.DiscardHandler),
		Problems: func(ctx context.Context) (_ adminapi.Problems, err error) {
			if time.Since(list.At) >= time.Minute { // The metrics change once a minute.
				list, err = monitor.List(ctx)
			}
			return list, err
		},
	})
	notifier.post = func(_ context.Context, text string) error {
		s.read(text)
		s.alarms.Add(int64(strings.Count(text, "[Serious]")))
		s.allClears.Add(int64(strings.Count(text, "[Recovered") + strings.Count(text, "[No longer")))
		return nil
	}
	ctx, cancel := context.WithCancel(s.t.Context())
	s.stop = cancel
	go func() { _ = monitor.Lead(ctx) }()
	go func() { _ = notifier.Lead(ctx) }()
}

func (s *judgedSite) read(text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for line := range strings.SplitSeq(text, "\n") {
		if strings.HasPrefix(line, "[") {
			s.posts = append(s.posts, line)
		}
	}
}

func (s *judgedSite) postsSince(count int) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.posts[count:])
}

// play plays minutes. The node restarts each night, once the group knows of a fault.
func (s *judgedSite) play(minutes int) {
	for range minutes {
		if s.minute++; s.minute%minutesADay == 3*60 && s.toldAt > 0 {
			s.stop()
			s.start()
		}
		s.playTraffic()
		for _, e := range s.nuisance {
			s.node.Play(e)
		}
		s.node.Retry()
		synctest.Wait()
		time.Sleep(time.Minute)
		synctest.Wait()
		if _, told := s.cluster.Store.Record(space, s.fault.alert); told && s.toldAt == 0 {
			s.toldAt = s.minute
		}
	}
}

func (s *judgedSite) playUntilClear() {
	for mended := s.minute; s.cluster.Store.RecordCount(space) > 0; s.play(1) {
		if s.minute > mended+minutesADay+10 {
			s.t.Fatal("a problem is still open a day after the cure")
		}
	}
}

func (s *judgedSite) playTraffic() {
	perMinute := 0.79 * float64(s.size) / (15 * 60)
	if hour := s.minute % minutesADay / 60; hour < 7 || hour >= 22 {
		perMinute = 0.01 * float64(s.size) / (9 * 60)
	}
	if s.minute%minutesADay == batchMinute {
		for i := range s.size / 5 {
			s.attempt(true, float64(i)/float64(s.size/5)) // The list is sorted by number.
		}
	}
	for at := s.random.ExpFloat64(); at < perMinute; at += s.random.ExpFloat64() {
		s.attempt(false, s.random.Float64())
	}
	if scanned := s.random.IntN(6*60) == 0; scanned { // This scanner even knows the system_id.
		for range 50 {
			s.node.Play(sitetest.Stranger)
		}
	}
}

// attempt plays a client that logs in for one message. The number, from 0 to 1, decides the carrier.
func (s *judgedSite) attempt(inBatch bool, number float64) {
	event, lot := sitetest.Delivered, s.random.Float64()
	if s.fault.event == sitetest.CarrierBlocks {
		event, lot = sitetest.OtherCarrier, number
	}
	switch percent := s.random.IntN(100); {
	case (inBatch || !s.fault.onlyBatch) && lot < s.fault.share:
		event = s.fault.event
		if s.harmed++; s.harmed == 10 {
			s.tenthAt = s.minute
		}
	case percent < 3:
		event = sitetest.PhoneOff
	case percent < 5:
		event = sitetest.OptedOut
	case percent < 6:
		event = sitetest.BadNumber
	}
	if event != sitetest.WrongPassword {
		s.node.Play(sitetest.Login)
	}
	s.node.Play(event)
}
