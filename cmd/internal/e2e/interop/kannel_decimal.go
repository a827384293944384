package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
)

const (
	kannelDecimalName = "Kannel with msg-id-type 0x01"
	decimalMessages   = 300 // From the 16th on, many hexadecimal ids look like decimal ones.
)

// playKannelDecimal lets Kannel read each message_id as hexadecimal, and each receipt's id as decimal.
func playKannelDecimal(ctx context.Context, t tools, daemonPath, dir string) (err error) {
	ctx, cancel := context.WithTimeout(ctx, 2*clientLimit)
	defer cancel()
	if dir, err = os.MkdirTemp(dir, "kannel-decimal-"); err != nil {
		return err
	}
	d, err := startDaemon(ctx, daemonPath, dir, "--api", "")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, d.stop()) }()
	if err := d.changePolicy(ctx, "account", "set", account, "receipt.id=decimal"); err != nil {
		return err
	}
	rec := record{client: client{binds: []string{"transceiver"}, version: "34"}}
	for i := range decimalMessages {
		rec.messages = append(rec.messages, message{Name: fmt.Sprint(i), To: fmt.Sprintf("1390077%04d", i), Text: "hello"})
	}
	events := new(eventLog)
	err = kannel{tools: t, dir: dir, idType: "0x01"}.play(ctx, d.job(rec), events.add)
	// Kannel reports the id and the phone of the submit that it has matched, and the receipt's own text.
	phones := map[string]bool{}
	for _, e := range events.all() {
		if e.Event == eventReceipt && strings.HasPrefix(e.Text, "id:"+e.TLVID+" ") {
			phones[e.Source+" "+e.Dest] = true
		}
	}
	if len(phones) != decimalMessages {
		return errors.Join(fmt.Errorf("%d of %d messages got their report", len(phones), decimalMessages), err)
	}
	return err
}
