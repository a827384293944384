package policy

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/state/statetest"
	"smppbridge/store"
)

// BenchmarkOptOutCheck checks one message on a site with 200 accounts, one signature and a million opt-outs.
func BenchmarkOptOutCheck(b *testing.B) {
	const accounts, each, firstPhone = 200, 5000, 13900000000
	var doc strings.Builder
	doc.WriteString("signatures: [商店]\nroutes: [{name: main}]\ntemplates: [{code: SMS_1, class: promotion, text: 特价。拒收请回复R},")
	doc.WriteString(" {code: SMS_2, class: notice, text: '${content}'}]\naccounts:\n")
	current := NewCurrent(statetest.NewNode(b), Hooks{}, prometheus.NewRegistry())
	for n := range accounts {
		fmt.Fprintf(&doc, "  - {system_id: c%03d, password_hash: \"HASH\"}\n", n)
		choices := make([]OptOutChoice, each)
		now := time.Now()
		for i := range choices {
			key := OptOutKey(fmt.Sprintf("c%03d", n), fmt.Sprint(firstPhone+2*(n*each+i)))
			choices[i] = OptOutChoice{Key: key, Out: true, At: now, Signatures: []string{"商店"}}
		}
		if _, err := current.CommitOptOuts(b.Context(), choices); err != nil {
			b.Fatal(err)
		}
	}
	a := compileText(b, doc.String()).Accounts["c000"]
	for _, tt := range []struct {
		name, class, code string
		offset            int // The odd numbers have not opted out.
	}{
		{"code", "otp", "", 0}, {"notice", "notice", "", 0}, {"catch-all", "notice", "SMS_2", 1},
		{"promotion", "promotion", "", 1}, {"stopped promotion", "promotion", "", 0},
	} {
		messages := make([]store.Message, 1<<16)
		for i := range messages {
			phone := firstPhone + 2*(i*7919%(accounts*each)) + tt.offset
			messages[i] = store.Message{Class: tt.class, TemplateCode: tt.code, Text: "您的订单 A4711 已发货，请注意查收。", SignName: "商店", Phone: fmt.Sprint(phone)}
		}
		b.Run(tt.name, func(b *testing.B) {
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				_ = current.optOutError(applicant{account: a, msg: &messages[i%len(messages)]})
			}
		})
	}
}
