package journal

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/store"
)

func TestFindByRef(t *testing.T) {
	t.Parallel()
	r := newSearchRig(t, t.TempDir())
	add := func(n store.Number, daysAgo Day, account, name string) {
		r.add(store.Step{Number: n, AcceptedAt: (searchDay - daysAgo).Start().UnixMilli(), Account: account, Digest: [16]byte{1}, Ref: name,
			Phone: fmt.Sprint(13900000000 + int(n)), Route: "main", Ending: store.EndDelivered})
	}
	add(1, 30, "shop", "order-1")
	add(2, 1, "shop", "") // this day has no table of refs, like a day of an older release
	add(3, 0, "bank", "order-1")
	add(4, 0, "shop", "order-10")
	add(5, 0, "shop", "retry:13900000005:13800138000")
	r.commitAndImport()
	for f, want := range map[Filter]string{
		{Ref: ` "order-1"`}: "[3 1]", {Ref: "order-1", Account: "shop"}: "[1]", {Ref: "order"}: "[]", {Ref: "order-1", ID: "0000000002"}: "[]",
		{Ref: "retry:13900000005:13800138000", FirstTries: true}: "[5]",
	} {
		if got := r.numbers(f, 1); got != want {
			t.Errorf("%+v: found %s, want %s", f, got, want)
		}
	}
	if got := r.count(Filter{Ref: "order-1"}); got.Total.Delivered != 2 || len(got.Missing) > 0 {
		t.Errorf("counts = %+v, want 2 delivered and no gap", got)
	}
	if _, err := r.Find(t.Context(), Query{Filter: Filter{Ref: "+13800138000"}}); !errors.Is(err, ErrBadQuery) {
		t.Errorf("error of an invalid ref = %v", err)
	}
	shown := func(unmasked bool) string {
		return r.find(Query{Filter: Filter{ID: "0000000005"}, Unmasked: unmasked}).Messages[0].ClientRef
	}
	got := shown(false) + " " + shown(true)
	r.hidden = "13800138000"
	got += " " + shown(true) + " " + r.numbers(Filter{Ref: "retry:13900000005:13800138000"}, 1)
	if want := "retry:139****0005:138****8000 retry:13900000005:13800138000 retry:13900000005:*********** []"; got != want {
		t.Errorf("masked, unmasked and forgotten = %s, want %s", got, want)
	}

	add(6, 0, "shop", "order-1")
	r.commit()
	numbers, gaps, err := r.WithRef(t.Context(), "shop", "order-1", (searchDay - 200).Start(), 10)
	if err != nil || fmt.Sprintf("%d", numbers) != "[1]" || len(gaps) != 2 ||
		gaps[0][1] != r.FirstDay().Start() || gaps[1][0] != searchDay.Start().Add(4530*time.Millisecond) {
		t.Errorf("WithRef = %d, %v, %v; want message 1, and gaps for the expired days and the steps that wait", numbers, gaps, err)
	}
}

func TestMaskRef(t *testing.T) {
	for _, tt := range [][3]string{
		{"order-20260105-000017", "13800138000", "order-20260105-000017"},
		{"SMS_8613800138000_1", "13800138000", "SMS_86138****8000_1"},
		{"1913800138000", "13800138000", "191******8000"},
		{"138:0013:8000", "13800138000", "138:****:8000"},
		{"u91234569-7", "85291234569", "u****4569-7"},
		{"07911123456", "447911123456", "07*****3456"},
		{"a376312345", "376312345", "a*********"},
		{"139-0013-0005", "", "139-****-0005"},
		{"179909312113900130005", "13800138000", "179****121139****0005"},
		{"179909312113900130005-2", "13800138000", "179****121139****0005-2"},
		{"1799093121139001300052", "13800138000", "179****121139****00052"},
		{"2027011513924681357:a", "13800138000", "202701151******1357:a"},
		{"1804588091198518157454666", "13800138000", "180****091198********4666"},
		{"20270115131415100001", "13800138000", "202701151****5100001"},
	} {
		if got := MaskRef(tt[0], tt[1]); got != tt[2] {
			t.Errorf("MaskRef(%q, %q) = %q, want %q", tt[0], tt[1], got, tt[2])
		}
	}
}

func TestNumberAfterATimeIsMaskedAndHidden(t *testing.T) {
	t.Parallel()
	const phone = "13824681357"
	var times []string
	for at := searchDay.Start(); len(times) < 1000; at = at.Add(77*time.Hour + 777777*time.Millisecond) {
		times = append(times, fmt.Sprint(at.Unix()), fmt.Sprint(at.UnixMilli()))
		for _, layout := range []string{"20060102", "060102", "200601021504", "20060102150405", "2006-01-02", "2006-01-02T15:04:05", "20060102_150405"} {
			times = append(times, at.Format(layout))
		}
	}
	for _, before := range times {
		for _, number := range []string{phone, "86" + phone, "-" + phone, "_138-2468-1357", "138_2468_1357"} {
			for _, after := range []string{"", "-2", "a", "1", "0042", "13955554444"} {
				name := before + number + after
				masked := MaskRef(name, "13700000000")[len(before):][:len(number)]
				if strings.Count(masked[strings.Index(number, "138")+1:], "*") < maskedDigits {
					t.Fatalf("%s shows its number as %s, want at least four masked digits after the first", name, masked)
				}
				hidden := withoutNumbers(name, func(p string) bool { return p == phone })
				start := strings.Index(number, "138")
				if want := before + number[:start] + strings.Repeat("*", len(number)-start) + after; hidden != want {
					t.Fatalf("%s becomes %s, want %s", name, hidden, want)
				}
			}
		}
	}
}

func TestRefsAreCopiedAndErased(t *testing.T) {
	t.Parallel()
	const phone = "13900130005"
	source, day := newImportRig(t), dayAt(importNoon)
	for n, name := range []string{"login-" + phone, "courier-for-" + phone, "order-3"} {
		steps := deliveredSteps(n+1, importNoon)
		steps[0].Digest, steps[0].Ref = [16]byte{1}, name
		if n == 0 {
			steps[0].Phone, steps[3].Phone = phone, phone
		}
		source.feed(steps[0])
		source.feed(steps[1:]...)
	}
	page, err := readRowPage(t.Context(), source.dayFiles, copyRequest{Day: day})
	source.must(err)
	r := eraseRig{newImportRig(t), phone, "login-"}
	r.must(r.writeDay(day, func(conn *sqlite3.Conn) error {
		return mergeRows(conn, &r.cfg, page.Rows, func(_, _ *messageRow) bool { return true })
	}))
	r.expect(importNoon, "SELECT * FROM refs", "+13900130005 2 courier-for-13900130005 2 login-13900130005 1 order-3 3")
	r.must(r.erase())
	r.expect(importNoon, "SELECT * FROM refs", "* 2 order-3 3")
	if names := r.traces(); len(names) > 0 {
		t.Errorf("%v still have the phone number or its ref", names)
	}
}

func TestNumberLeavesARefInEverySpelling(t *testing.T) {
	for name, want := range map[string]string{
		"a:13800138000": "a:***********", "a:138-0013_8000": "a:*************", "a:138-0013-8001": "a:138-0013-8001",
		"2027011513800138000": "20270115***********",
	} {
		if got := withoutNumbers(name, func(phone string) bool { return phone == "13800138000" }); got != want {
			t.Errorf("%s becomes %s, want %s", name, got, want)
		}
	}
}
