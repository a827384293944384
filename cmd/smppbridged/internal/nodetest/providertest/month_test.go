package providertest

import (
	"encoding/csv"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/feature/catalog"
	"smppbridge/bridge/journal"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// startWithTwoClouds sends the messages of "otp" by the route "codes", which has its own cloud account.
func startWithTwoClouds(t *testing.T) *System {
	sim, addr := NewSimulator(t, func(c *aliyunsim.Config) {
		second := aliyunsim.DevConfig().Accounts[0]
		second.Name, second.Keys = "second", []aliyunsim.Key{{ID: "second-key", Secret: SimSecret}}
		c.Accounts = append(c.Accounts, second)
	})
	s := NewSystem(t, sim, addr, func(o *node.Options) {
		key, err := aliyun.Static("second-key", SimSecret, "")
		Want(t, "error", err, nil)
		o.Credentials["second"] = key
		o.Policy = []byte(strings.NewReplacer(
			"accounts:\n", `  - {name: codes, endpoint: "`+addr+`", plain: true, account: second, credentials: second}`+"\naccounts:\n",
			"system_id: test,", "system_id: test, routes: [sim],",
			"system_id: otp,", "system_id: otp, routes: [codes],",
		).Replace(string(o.Policy)))
	})
	s.Start()
	s.EndWithTest()
	return s
}

// sendDay sends one code, and four bills of two segments. One bill is delivered, one fails at the carrier,
// one is rejected and then resent, and one is cancelled. The two failures have the same err.
func sendDay(s *System, day int) {
	bill := WithPayload(s.T, strings.Repeat("账", 80))
	phone := func(i int) string { return fmt.Sprintf("1390000%02d%02d", day, i) }
	c := s.Bind("test", smpp.Transceiver)
	c.Receipt(c.MustSubmit(phone(0), "", bill))
	s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultReportFail, Code: "INVALID_NUMBER", Count: 1})
	c.Receipt(c.MustSubmit(phone(1), "", bill))
	s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: "isv.MOBILE_NUMBER_ILLEGAL", Count: 1})
	rejected := c.MustSubmit(phone(2), "", bill)
	c.Receipt(rejected)
	s.ImportAll()
	RootOf(s).Expect(200, `POST /v1/messages/resend {"id":"`+rejected+`"}`)
	Wait(s.T, s.T.Context(), time.Minute)
	c.MustSubmit(phone(3), "", bill, ScheduledIn(time.Hour))
	RootOf(s).Expect(200, `POST /v1/cancel {"account":"test"}`)
	c = s.Bind("otp", smpp.Transceiver)
	c.Receipt(c.MustSubmit(phone(4), CodeText))
}

func reconciled(s *System, period string) (answer adminapi.Reconciled) {
	s.MustRequest(http.MethodPost, "/v1/reconcile?day="+period, "", http.StatusOK, &answer)
	return answer
}

// exported returns the named column of one of the console's CSV files.
func exported(s *System, path, name string) (cells []string) {
	rows, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(RootOf(s).Browse(200, path).HTML, "\ufeff"))).ReadAll()
	if err != nil || !slices.Contains(rows[0], name) {
		s.T.Fatalf("%s = %q (%v), want the column %s", path, rows, err, name)
	}
	for _, row := range rows[1:] {
		cells = append(cells, row[slices.Index(rows[0], name)])
	}
	return cells
}

func sumOf(cells []string) (sum int) {
	for _, cell := range cells {
		n, _ := strconv.Atoi(cell)
		sum += n
	}
	return sum
}

// The month is checked after the store has dropped all its days.
func TestMonthHasTheSameTotalsEverywhere(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := startWithTwoClouds(t)
		december := func(day, hour int) time.Time { return time.Date(2026, 12, day, hour, 0, 0, 0, configs.ChinaTime) }
		skipTo := func(at time.Time) {
			s.HangUp()
			s.StopFor(time.Until(at))
		}
		for _, day := range []int{0, 1, 10, 20, 31, 32} { // The first and the last lie in other months.
			skipTo(december(day, 23))
			sendDay(s, day)
			if day == 10 {
				late := s.Bind("test", smpp.Transmitter).MustSubmit(Phone, "late", ScheduledIn(time.Hour))
				skipTo(december(11, 0).Add(10 * time.Minute))
				s.Bind("test", smpp.Transceiver).Receipt(late)
			}
		}
		skipTo(december(31+45, 12))
		Wait(t, t.Context(), 2*time.Minute)
		s.ImportAll()
		Want(t, "days in the store", len(Decoded[adminapi.Days](s, "/v1/days?from=20261201&to=20261231").Days), 0)

		month := reconciled(s, "2026-12")
		Want(t, "rows", len(month.Accounts), 2*31)
		Want(t, "gaps and removed routes", len(month.Missing)+len(month.RemovedRoutes), 0)
		ours, differences := map[string]*catalog.Counts{"default": {}, "second": {}}, ""
		for _, d := range month.Accounts {
			ours[d.Account].Add(d.Kinds[0].Ours)
			if n := d.Kinds[0].Difference(); n != 0 {
				differences += fmt.Sprintf("%s %s %+d; ", d.Account, d.Day, n)
			}
		}
		Want(t, "bills", *ours["default"], catalog.Counts{Sent: 13, Segments: 25, Delivered: 9, Failed: 4})
		Want(t, "codes", *ours["second"], catalog.Counts{Sent: 4, Segments: 4, Delivered: 4})
		Want(t, "differences", differences, "default 20261210 -1; default 20261211 +1; ")
		oldDay := reconciled(s, "20261220").Accounts[0].Kinds[0]
		Want(t, "segments of an old day", [2]int64{oldDay.Ours.Segments, oldDay.Theirs.Sent}, [2]int64{6, 6})

		const want = "29 segments, 13 delivered, 8 failed, 4 cancelled"
		const form = "%d segments, %d delivered, %d failed, %d cancelled"
		bill := SearchMessages[journal.Counts](s, "count", `{"since":"2026-12-01T00:00:00+08:00","before":"2027-01-01T00:00:00+08:00","by":["month","account"]}`).Total
		Want(t, "bill", fmt.Sprintf(form, bill.Segments, bill.Delivered, bill.Failed, bill.Cancelled), want)
		statistics := func(name string) int {
			return sumOf(exported(s, "/statistics/export.csv?from=2026-12-01&to=2026-12-31&by=month", name)[:1])
		}
		Want(t, "Statistics", fmt.Sprintf(form, statistics("segments"), statistics("delivered"), statistics("failed"), statistics("cancelled")), want)
		const export = "/messages/export.csv?since=2026-12-01T00:00&before=2027-01-01T00:00"
		states := strings.Join(exported(s, export, "state"), " ")
		Want(t, "export", fmt.Sprintf(form, sumOf(exported(s, export, "segments")),
			strings.Count(states, "delivered"), strings.Count(states, "failed"), strings.Count(states, "cancelled")), want)

		renamed := strings.NewReplacer("name: codes", "name: renamed", "[codes]", "[renamed]").Replace(string(s.Opts.Policy))
		Want(t, "error", s.PutPolicy(t.Context(), []byte(renamed)), nil)
		Want(t, "removed routes", fmt.Sprint(reconciled(s, "2026-12").RemovedRoutes), "map[codes:4]")
		Want(t, "a month before the retention is complete", reconciled(s, "2026-01").KeptFrom.IsZero(), false)
	})
}

func TestCancelledMessageHasOneState(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		user := RootOf(s)
		c := s.Bind("test", smpp.Transceiver)
		id := c.MustSubmit(Phone, "private", ScheduledIn(time.Hour))
		user.Expect(200, `POST /v1/cancel {"account":"test"}`)
		c.Receipt(id)
		for _, isPurged := range []bool{false, true} {
			if isPurged {
				s.HangUp()
				s.StopFor(30 * 24 * time.Hour)
				Wait(t, t.Context(), 2*time.Minute)
				user = RootOf(s)
			}
			s.ImportAll()
			m := Decoded[adminapi.Message](s, "/v1/messages/"+id+"?explain=true&wait=true")
			Want(t, "purged", m.Purged, isPurged)
			Want(t, "progress", m.Progress, journal.StateCancelled)
			Want(t, "a step says failed", slices.ContainsFunc(m.Steps, func(e journal.Event) bool { return e.State == journal.StateFailed }), false)
			Want(t, "state", SearchMessages[journal.Page](s, "find", `{"id":"`+id+`"}`).Messages[0].State, journal.StateCancelled)
			user.Browse(200, "/messages/"+id).Shows("Cancelled by", "cannot be resent", "was not sent", "!failed", "!Not delivered")
			user.With("Accept-Language", "zh").Browse(200, "/messages/export.csv?id="+id).Shows(",已撤销,", "!,失败,")
		}
	})
}
