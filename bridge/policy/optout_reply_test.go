package policy

import "testing"

// checkReplies checks how SMS replies are classified. The argument section is the YAML value of
// the account's opt_out setting. The expected result is "out" (opt-out), "in" (opt-in) or
// "none".
func checkReplies(t *testing.T, section, want string, replies ...string) {
	t.Helper()
	a := compile1(t, replaceOne(t, fieldPolicy, "system_id: any,", "system_id: any, opt_out: "+section+","), "any")
	for _, reply := range replies {
		got := "none"
		if out, says := a.OptOutRule.Match(reply); says {
			got = map[bool]string{true: "out", false: "in"}[out]
		}
		if got != want {
			t.Errorf("reply %q, opt_out %s: result = %s, want %s", reply, section, got, want)
		}
	}
}

func TestOptOutRepliesAsPeopleWriteThem(t *testing.T) {
	checkReplies(t, "{}", "out",
		"TD退订", "退订T", "T退订", "拒收", "拒收R", "回复R", "回T", "退訂", "Stop. Thank you",
		"拒收请回复R", "拒收請回覆Ｒ", "退订回T", "回TD退订", "回复“r”", "回复：ｔｄ", "R 拒收", "退 订", "退订退订！！", "退定",
		"我要退订", "请帮我退订，谢谢", "你好，麻烦退订一下", "退订，不要再发了", "取消訂閱", "拒收此类短信", "TD，謝謝", "退订~",
		"R\u200b", "\ufeffTD\x00", "退订🙏🏻", "STOP ✋\ufe0f", "please stop", "STOP STOP", "stop\r\nthanks", "Stop all",
		"Unsubscribe me", "opt-out", "Stop texting me!", "Please stop sending me these messages", "R thx",
		"Reply STOP to opt out", "I want to unsubscribe")
	checkReplies(t, "{}", "in", "Start, please", "回复START", "START. Thank you")
}

func TestOptOutIgnoresSentences(t *testing.T) {
	checkReplies(t, "{}", "none",
		"不退订", "不要退订", "我不想退订", "别退订", "请勿退订", "取消退订", "怎么退订", "退订吗", "要退订？", "回复R是什么意思",
		"退订单", "我要退订单", "退定金", "退订酒店", "退订了还能恢复吗", "快递被拒收了", "拒收快递", "我没有拒收", "T恤", "我要T恤",
		"T3航站楼", "T+1", "TD-LTE", "T_T", "T.T", "R&R", "R$", "RT", "STD", "AT&T", "Mr T", "Thanks, T", "r u there",
		"Don't stop", "do not unsubscribe me", "bus stop", "non-stop", "Stop by tomorrow", "stopped", "Stop now?",
		"please stop my card", "stop to", "stop start", "start at 9", "谢谢", "回复", "请回复", "please", "Thank you", "🙏", "\xff")
}

func TestOptOutRepliesFollowTheAccount(t *testing.T) {
	const own = `{words: ["N", "0000", 🛑], in: [不退订]}`
	checkReplies(t, own, "out", "回N", "回复0000，谢谢", "🛑")
	checkReplies(t, own, "in", "不退訂，谢谢")
	checkReplies(t, own, "none", "回T", "拒收", "unsubscribe", "00000", "No", "🙂", "谢谢")
	checkReplies(t, "{exact: true}", "out", "退订。", "stop")
	checkReplies(t, "{exact: true}", "none", "TD退订", "拒收", "退訂", "Stop. Thank you", "start please")
	checkReplies(t, "{enabled: false}", "none", "TD退订", "拒收")
}
