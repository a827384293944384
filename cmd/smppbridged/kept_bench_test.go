package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"smppbridge/store"
)

// BenchmarkKeptPage measures the page of kept texts and a scrape, with the limit of three days. One of the
// four wordings has its template.
func BenchmarkKeptPage(b *testing.B) {
	const count = 30_000
	const wording = "您的用气补贴%s元已存入户号%s，可用于抵扣下月燃气费。"
	for _, phones := range []int{count, 5} {
		n := startConsoleBenchNode(b, 1, nil)
		handler := n.AdminHandler()
		template := fmt.Sprintf("templates:\n- {code: SMS_1, class: notice, text: %q}\n", fmt.Sprintf(wording, "${a}", "${b}"))
		doc := strings.NewReplacer("templates:\n", template, "shop0,", "shop0, keep_unmatched: true, sign_name: 阿里云测试,").Replace(string(n.Store.Policy().Doc))
		_, err := n.Cluster.Propose(b.Context(), &store.PutPolicy{Base: n.Store.Policy().Version, Doc: []byte(doc)})
		benchMust(b, err)
		accept := &store.Accept{}
		for i := range count {
			name := string([]rune{[]rune("王李张刘陈杨赵")[i%7], '丰' + rune(i%997)})
			text := []string{
				fmt.Sprintf(wording, fmt.Sprint(i%90), fmt.Sprint(i)),
				fmt.Sprintf("%s，您的过户申请%d缺少材料，请在%d日前到营业厅补交，逾期需重新申请。", name, i, i%28),
				fmt.Sprintf("尊敬的%s，安检员将于明天%d点上门，工单%d，请家中留人。", name, i%12, i),
				fmt.Sprintf("调压站%d压力为%dkPa，已超过上限，请%s到场处理。", i, i%400, name),
			}[i%4]
			phone := fmt.Sprint(13900000000 + i%phones)
			m := store.Message{Account: "shop0", Dest: store.Address{Addr: phone}, Phone: phone, Mainland: true, Text: text, KeepText: true}
			if accept.Messages = append(accept.Messages, store.Submission{Message: m, Charges: -1}); len(accept.Messages) == 1000 {
				_, err = n.Cluster.Propose(b.Context(), accept)
				benchMust(b, err)
				accept = &store.Accept{}
			}
		}
		page, first := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "http://127.0.0.1/accounts/shop0/kept", nil)
		first.RemoteAddr = "127.0.0.1:1"
		if handler.ServeHTTP(page, first); !strings.Contains(page.Body.String(), `data-unsent="30000" data-matching="7500"`) {
			b.Fatalf("the page lacks the texts: %.6000s", page.Body)
		}
		for _, path := range []string{"/accounts/shop0/kept", "/metrics"} {
			b.Run(fmt.Sprint(phones, "-phones", path), func(b *testing.B) {
				cpu := processorTime(b, func() {
					for b.Loop() {
						loadConsolePage(b, handler, path)
					}
				})
				b.ReportMetric(cpu.Seconds()*1000/float64(b.N), "cpu-ms/op")
			})
		}
	}
}
