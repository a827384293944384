package journal

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"smppbridge/store"
)

var (
	searchMessages = flag.Int("search.messages", 30_000, "number of messages in BenchmarkSearch")
	searchDays     = flag.Int("search.days", 30, "number of days that hold these messages")
	searchAccounts = flag.Int("search.accounts", 50, "number of accounts that send these messages")
	searchDir      = flag.String("search.dir", "", "keep the journal in this directory, and reuse a journal that is already there")
)

// searchPhone returns the phone of message n. Each phone gets five messages.
func searchPhone(n int) string {
	return fmt.Sprint(13_000_000_000 + int64(n%(*searchMessages/5))*2_654_435_761%7_000_000_000)
}

// fillForSearch writes the benchmark's messages to the journal. Each account uses four of the
// 200 templates. Four percent of the messages fail.
func fillForSearch(r *searchRig, since time.Time) {
	random, span := rand.New(rand.NewPCG(1, 2)), int64(*searchDays)*dayMillis
	for n := range *searchMessages {
		template := random.IntN(4 * *searchAccounts)
		m := store.Step{
			Number: store.Number(n + 1), AcceptedAt: since.UnixMilli() + int64(n)*span/int64(*searchMessages), Phone: searchPhone(n),
			Account: fmt.Sprint("shop", template/4), TemplateCode: fmt.Sprint("SMS_", 100_000_000+template%200), SignName: "示例商城",
			Class: "otp", Route: "main", Segments: 1, Ending: store.EndDelivered, Err: "000", Code: "DELIVERED",
			OutID: fmt.Sprintf("demo1-1-%x", n), RequestID: fmt.Sprintf("%036X", random.Uint64()), BizID: fmt.Sprintf("9%017d^0", n),
		}
		if k := random.IntN(200); k < 8 {
			m.Ending, m.Err, m.Code = store.EndUndeliverable, fmt.Sprint(110+k), fmt.Sprint("MK:000", k)
		}
		if r.add(m); n%50_000 == 0 {
			r.commitAndImport()
		}
	}
	r.commitAndImport()
}

// dropCaches closes the SQLite connections, and evicts the database files from the kernel's
// page cache.
func (r *searchRig) dropCaches() {
	for _, d := range r.Days() {
		if conn := r.takeIdle(d); conn != nil {
			r.check(closeConn(conn))
		}
		f, err := os.Open(r.Path(d))
		r.check(err)
		r.check(cmp.Or(unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED), f.Close()))
	}
}

// measure runs a query with warm and with cold caches. The function "query" returns how many
// messages it found.
func (r *searchRig) measure(b *testing.B, name string, query func() (int, error)) {
	for _, caches := range []string{"warm", "cold"} {
		b.Run(name+"/"+caches, func(b *testing.B) {
			n, err := query()
			for b.Loop() {
				if caches == "cold" {
					b.StopTimer()
					r.dropCaches()
					b.StartTimer()
				}
				if n, err = query(); err != nil {
					break
				}
			}
			if err != nil || r.logged.Len() > 0 {
				b.Fatalf("error = %v, log = %s", err, &r.logged)
			}
			b.ReportMetric(b.Elapsed().Seconds()*1000/float64(b.N), "ms/op")
			b.ReportMetric(float64(n), "messages")
		})
	}
}

// BenchmarkSearch measures journal queries. Cases with "all_days" in the name search the whole
// journal. The others search at most one day.
func BenchmarkSearch(b *testing.B) {
	r := newSearchRig(b, cmp.Or(*searchDir, b.TempDir()))
	first, today := (searchDay - Day(*searchDays)).End(), searchDay.Start()
	if len(r.Days()) == 0 {
		fillForSearch(r, first)
	}
	find := func(name string, f Filter) {
		f.Since = cmp.Or(f.Since, today)
		r.measure(b, "find/"+name, func() (int, error) {
			page, err := r.Find(b.Context(), Query{Filter: f})
			return len(page.Messages), err
		})
	}
	count := func(name string, since time.Time, by ...string) {
		r.measure(b, "count/"+name, func() (int, error) {
			counts, err := r.Count(b.Context(), CountQuery{Filter{Since: since}, by})
			return int(counts.Total.Accepted), err
		})
	}
	phone := searchPhone(*searchMessages - 1)
	find("phone_all_days", Filter{Phone: phone, Since: first})
	find("masked_phone_all_days", Filter{Phone: phone[:3] + "****" + phone[7:], Since: first})
	find("foreign_phone_all_days", Filter{Phone: "85291234567", Since: first})
	find("message_id_all_days", Filter{ID: "0000000001", Since: first})
	find("account", Filter{Account: "shop7"})
	find("failed_of_template", Filter{State: StateFailed, Template: "SMS_100000007"})
	find("err", Filter{Err: "113"})
	find("absent_code", Filter{Code: "MK:9999"})
	find("first_hour", Filter{Before: today.Add(time.Hour)})
	find("biz_id", Filter{ID: fmt.Sprintf("9%017d^0", *searchMessages-1)})
	find("absent_request_id", Filter{ID: "7C1E09A2-0B6D-4F11-8A3C-5D2E9F604B17"})
	count("day", today, "account", "template", "sign", "err")
	count("reason", today, "reason")
	count("half_day", today.Add(12*time.Hour), "template")
	count("minutes", today, "minute")
	count("minutes_of_hour", today.Add(23*time.Hour), "minute", "err")
	count("minutes_of_accounts", today.Add(23*time.Hour), "account")
	r.measure(b, "count/minutes_of_one_account", func() (int, error) {
		return int(r.count(Filter{Since: today, Account: "shop7"}, "minute").Total.Accepted), nil
	})
	count("all_days", first, "account", "template", "sign", "err")
}
