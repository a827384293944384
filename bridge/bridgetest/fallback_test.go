package bridgetest

import (
	"testing"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/smpp"
	"smppbridge/store"
)

const doubtfulPolicy = `
signatures: [测试]
templates:
  - {code: SMS_2, class: notice, text: "${content}", phone_limit: false, vars: {content: {kind: free, max: 500}}}
routes:
  - {name: main, kind: dysmsapi, endpoint: "127.0.0.1:1"}
accounts:
  - {system_id: any, password_hash: "HASH", sign_name: 测试, fallback_template: SMS_2, default_msg_ids: {1: SMS_2}}
  - {system_id: lax, password_hash: "HASH", sign_name: 测试, fallback_template: SMS_2, fallback_any_text: true}
  - {system_id: deaf, password_hash: "HASH", sign_name: 测试, fallback_template: SMS_2, opt_out: {enabled: false}}
`

const doubtfulCode = "您的确认码是482913"

func (r *rig) optOut(account, phone string) {
	r.t.Helper()
	choice := policy.OptOutChoice{Key: policy.OptOutKey(account, phone), Out: true, At: time.Now()}
	if _, err := r.policy.CommitOptOuts(r.t.Context(), []policy.OptOutChoice{choice}); err != nil {
		r.t.Fatal(err)
	}
}

func TestDoubtfulAdvertSkipsPhonesThatOptedOut(t *testing.T) {
	const text, out, later, other = "新书上架，BK退订", "13900001240", "13900001241", "13900001242"
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(doubtfulPolicy)
		r.optOut(policy.AllAccounts, out)
		pass(time.Second)
		r.Pause()
		e := r.bind("any", smpp.Transmitter)
		e.refused(text, out)
		if _, resp := e.multi(submitMulti(text, "+86"+out, "+86"+other)); len(resp.Failed) != 1 || resp.Failed[0].Addr != "+86"+out {
			t.Errorf("submit_multi: refused %s, want only the phone that opted out", failures(resp))
		}
		r.post("phone="+out+"&content="+text, 400, smpp.StatusInvDstAdr)

		sent := []store.Number{
			e.accepted(text, toPhone(other)),
			e.accepted(doubtfulCode, toPhone(out)),
			e.accepted(text, toPhone(out), func(m *smpp.SubmitSM) { m.SMDefaultMsgID = 1 }),
			r.bind("lax", smpp.Transmitter).accepted(text, toPhone(out)),
			r.bind("deaf", smpp.Transmitter).accepted(text, toPhone(out)),
		}
		stopped := []store.Number{e.accepted(text, toPhone(later)), e.accepted("新书上架，", toPhone(out), udh8(1, 2, 1))}
		e.accepted("BK退订", toPhone(out), udh8(1, 2, 2))
		pass(time.Second)
		r.optOut("any", later)
		r.Resume()
		pass(5 * time.Second)
		for i, n := range sent {
			if st := r.status(n); st.State != store.StateSent {
				t.Errorf("allowed message %d: state %v, err %q; want sent", i, st.State, st.Err)
			}
		}
		for i, n := range stopped {
			if st := r.status(n); st.Err != "107" {
				t.Errorf("stopped message %d: state %v, err %q; want err 107", i, st.State, st.Err)
			}
		}
	})
}

func TestReportCountsDoubtfulTexts(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(doubtfulPolicy)
		pass(time.Second)
		e := r.bind("any", smpp.Transmitter)
		e.accepted("磁盘已满")
		e.accepted("端口异常，如需屏蔽请回复1")
		e.accepted(doubtfulCode)
		e.accepted("您的确认码", udh8(1, 2, 1))
		e.accepted("是482913", udh8(1, 2, 2))
		pass(5 * time.Second)
		r.wantFindings("any", "", "2 messages; the texts look like one-time codes. Give them a template",
			"1 message; the texts look like advertisements.")
	})
}

const optOutCatchAllPolicy = `
signatures: [测试]
templates:
  - {code: SMS_1, class: promotion, text: "您有一张${amount}元优惠券，快来使用吧！拒收请回复R"}
  - {code: SMS_2, class: notice, text: "${content}", phone_limit: false, vars: {content: {kind: free}}}
  - {code: SMS_3, class: notice, text: "您预订的图书已到柜台，请及时领取。"}
routes:
  - {name: main, kind: dysmsapi, endpoint: "127.0.0.1:1"}
accounts:
  - {system_id: plain, password_hash: "HASH", sign_name: 测试}
  - {system_id: lax, password_hash: "HASH", sign_name: 测试, fallback_template: SMS_2, fallback_any_text: true}
  - {system_id: guarded, password_hash: "HASH", sign_name: 测试, fallback_template: SMS_2}
`

func TestEveryCatchAllHeedsOptOuts(t *testing.T) {
	const out, other = "13900001240", "13900001241"
	adverts := []string{"全场五折。退订回T", "满1000减200，详询95588。回N退订", "您有两张50元优惠券，快来使用吧。退订回T", "充1000送Mate60。退订回T"}
	others := []string{"密码已重置为Ab3x9。退订回T", "您有一张50元优惠券，已退回账户", "您的机票退订成功。", "482913是您的凭证。退订回T", "包裹已到，拒收请回复1", "您预订的图书已到二楼柜台，请及时领取。退订回T"}
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(optOutCatchAllPolicy)
		r.optOut(policy.AllAccounts, out)
		pass(time.Second)
		var sent, stopped []store.Number
		for _, account := range []string{"plain", "lax"} {
			e := r.bind(account, smpp.Transmitter)
			for _, text := range adverts {
				e.refused(text, out)
				sent = append(sent, e.accepted(text, toPhone(other)))
			}
			for _, text := range others {
				sent = append(sent, e.accepted(text, toPhone(out)))
			}
			stopped = append(stopped, e.accepted("全场五折。", toPhone(out), udh8(1, 2, 1)))
			e.accepted("退订回T", toPhone(out), udh8(1, 2, 2))
		}
		sent = append(sent, r.bind("guarded", smpp.Transmitter).accepted("您的取药码是4829 BK退订", toPhone(out)))
		pass(30 * time.Second)
		for i, n := range sent {
			if st := r.status(n); st.State != store.StateSent {
				t.Errorf("allowed message %d: state %v, err %q; want sent", i, st.State, st.Err)
			}
		}
		for i, n := range stopped {
			if st := r.status(n); st.Err != "107" {
				t.Errorf("stopped message %d: state %v, err %q; want err 107", i, st.State, st.Err)
			}
		}
	})
}
