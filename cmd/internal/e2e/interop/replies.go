package main

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"
)

const (
	replyingPhone = "13900990001"
	otherPhone    = "13900990002"
)

// codeFor returns a one-time code that both providers can send.
func codeFor(phone string) message {
	return message{
		Name: "code for " + phone, To: phone, Text: "您的验证码是360871，5分钟内有效，请勿泄露。", Coding: "ucs2",
		sms: `速通银行 SMS_100000001 {"code":"360871"}`,
	}
}

// duplicateWait is how long a scene watches for a second copy of a reply. It outlasts the node's
// response timeout of 10 s, and the minute after which Alibaba Cloud repeats a push.
const duplicateWait = 70 * time.Second

// playKannelReply sends a code through Kannel, and checks that the phone's reply reaches Kannel's
// application once. Kannel discards a deliver_sm without a destination_addr.
func playKannelReply(ctx context.Context, s *site) error {
	const text = "收到，谢谢"
	events := new(eventLog)
	k := kannel{tools: s.tools, dir: s.Dir}
	err := k.run(ctx, s.job(codeFor(replyingPhone)), events.add, func(r *kannelRun, ctx context.Context) error {
		if err := r.work(ctx); err != nil {
			return err
		}
		if err := s.reply(replyingPhone, text); err != nil {
			return err
		}
		first, cancel := context.WithTimeout(ctx, clientLimit)
		defer cancel()
		if err := poll(first, func() bool { return len(events.ofKind(eventReply)) > 0 }); err != nil {
			return fmt.Errorf("the application got no reply: %w", err)
		}
		select {
		case <-time.After(duplicateWait):
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	})
	if err != nil {
		return err
	}
	got := events.ofKind(eventReply)
	if len(got) != 1 || got[0].Text != text || !strings.HasSuffix(got[0].Source, replyingPhone) {
		return fmt.Errorf("the application got %+v, want %q once from %s", got, text, replyingPhone)
	}
	return nil
}

const (
	ignoredReplies = 10
	// maxRepliesAhead is how many repeated replies may arrive between a submit and its receipt. Each
	// holds the bind for a response timeout of 10 s, so the count does not depend on the machine's speed.
	maxRepliesAhead = 2
)

// playIgnoredReplies runs a client that responds only to receipts. The phone replies to its first
// code. When the node begins to repeat these replies, the client submits its second code.
func playIgnoredReplies(ctx context.Context, s *site) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var submits, receipts, repliesAhead int
	play := scripted(s.tools.node, "npm_smpp_receipts_only.js", s.Dir, s.tools.nodePath())
	err := play(ctx, s.job(codeFor(replyingPhone), codeFor(otherPhone)), func(e event) {
		switch {
		case e.Event == eventResp:
			submits++
		case e.Event == eventReceipt:
			receipts++
		case e.Event == eventReply && submits == 2 && receipts < 2:
			repliesAhead++
		}
		if e.Event == eventReceipt && receipts == 1 {
			for i := range ignoredReplies {
				if err := s.reply(replyingPhone, fmt.Sprint("reply ", i)); err != nil {
					cancel(err)
				}
			}
		}
		if repliesAhead > maxRepliesAhead {
			cancel(fmt.Errorf("%d repeated replies came before the receipt, want at most %d", repliesAhead, maxRepliesAhead))
		}
	})
	if err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	if receipts != 2 {
		return fmt.Errorf("the client got %d receipts, want 2", receipts)
	}
	return nil
}
