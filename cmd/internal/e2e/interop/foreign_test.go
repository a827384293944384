package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/linxGnu/gosmpp"
	"github.com/linxGnu/gosmpp/data"
	"github.com/linxGnu/gosmpp/pdu"

	"smppbridge/cmd/internal/e2e/daemontest"
)

// foreignMessages returns messages for the accounts of `smppbridged dev`.
func foreignMessages() map[string][]message {
	const noTemplate = uint32(data.ESME_RINVDFTMSGID)
	return map[string][]message{
		"test": {
			{Text: "private, hello", Coding: "gsm"},
			{Text: "private [a] {b} ~^|\\ 5€ @£$¥ Ñüà", Coding: "gsm"},
			{Text: "您的验证码在哪里？", Coding: "ucs2"},
			{Text: "private 𠮷野家 𝄞 ÿ", Coding: "ucs2"},
			{Text: "private 😀👍🏽", Coding: "ucs2"},
			// go-smpp splits these texts inside the euro sign, and inside the surrogate pair.
			{Text: "private " + strings.Repeat("a", 143) + "€" + strings.Repeat("{b}", 60), Coding: "gsm", Form: "parts"},
			{Text: "private " + strings.Repeat("长", 57) + "𠮷" + strings.Repeat("文", 80), Coding: "ucs2", Form: "parts"},
		},
		"otp": {
			{Text: "您的验证码是471153，5分钟内有效，请勿泄露。", Coding: "ucs2", sms: `阿里云测试 SMS_100000001 {"code":"471153"}`},
			{Text: "private, hello", Coding: "gsm", status: noTemplate},
			{Text: "您的验证码是", Coding: "ucs2", status: noTemplate},
			{Text: "您的验证码是abc，5分钟内有效，请勿泄露。", Coding: "ucs2", status: noTemplate},
		},
		"bank": {
			{Text: "【速通银行】尊敬的王女士，您的订单A1042已发货，请注意查收。", Coding: "ucs2", sms: `速通银行 SMS_100000002 {"name":"王女士","order":"A1042"}`},
		},
	}
}

// TestForeignClients runs the third-party clients that are written in Go. They need no
// installation and no capture.
func TestForeignClients(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	dev := daemontest.RunDev(t, "--log-level", "debug")
	d := &daemon{smpp: dev.Addr("SMPP"), ledger: "http://" + dev.Addr("simulator") + "/sim/ledger"}
	phones := 0
	play := func(t *testing.T, c client, account string, list []message) record {
		for i := range list {
			phones++
			list[i].Name, list[i].To = fmt.Sprint(i), fmt.Sprintf("139%08d", phones)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		rec, events := record{client: c, messages: list}, new(eventLog)
		j := d.job(rec)
		j.SystemID = account
		if err := c.play(ctx, j, events.add); err != nil {
			t.Fatal(err)
		}
		rec.events = events.all()
		return rec
	}
	for _, c := range goClients() {
		for account, list := range foreignMessages() {
			t.Run(c.name+"/"+account, func(t *testing.T) {
				rec := play(t, c, account, list)
				sent, err := d.executed(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				for _, m := range list {
					if err := rec.checkMessage(m, sent[m.To]); err != nil {
						t.Errorf("%q: %v", m.Text, err)
					}
				}
			})
		}
	}
	t.Run("five messages a second", func(t *testing.T) {
		list, began := make([]message, 100), time.Now()
		for i := range list {
			list[i] = message{Text: "private", Coding: "gsm"}
		}
		accepted := 0
		for _, e := range play(t, goClients()[0], "slow", list).events {
			if e.Event == eventResp && e.Status == statusOK {
				accepted++
			} else if e.Event == eventResp && e.Status != uint32(data.ESME_RTHROTTLED) {
				t.Errorf("status = %#x, want ESME_RTHROTTLED", e.Status)
			}
		}
		if most := 6 + int(5*time.Since(began).Seconds()); accepted < 5 || accepted > most {
			t.Errorf("accepted submits = %d, want 5 to %d", accepted, most)
		}
	})
	t.Run("a hundred binds", func(t *testing.T) { testHundredBinds(t, d.smpp) })
}

// testHundredBinds checks the bind limit of the account "test". A closed session makes room.
func testHundredBinds(t *testing.T, addr string) {
	connector := gosmpp.TRXConnector(gosmpp.NonTLSDialer, gosmpp.Auth{SMSC: addr, SystemID: account, Password: password})
	bind := func() *gosmpp.Connection {
		c, err := connector.Connect()
		if err != nil {
			t.Fatalf("bind: %v", err)
		}
		t.Cleanup(func() { c.Close() })
		go func() { // At the limit, the node closes sessions that ignore enquire_link.
			for p, err := pdu.Parse(c); err == nil; p, err = pdu.Parse(c) {
				if p.CanResponse() {
					_, _ = c.WritePDU(p.GetResponse())
				}
			}
		}()
		return c
	}
	first := bind()
	for range 99 {
		bind()
	}
	_, err := connector.Connect()
	if refused, _ := errors.AsType[gosmpp.BindError](err); refused.CommandStatus != data.ESME_RBINDFAIL {
		t.Fatalf("error of bind 101 = %v, want ESME_RBINDFAIL", err)
	}
	first.Close()
	bind()
}
