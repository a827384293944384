package infer

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
)

// In these texts, each run of # stands for random digits.
func TestDoubtfulClassGetsANote(t *testing.T) {
	for want, wordings := range map[string][]string{
		"may give a one-time code": {
			"请在登录页面输入######，工作人员不会向您索要验证码。",
			"验证码已生成，请在页面上填写 ########，完成操作。",
			"您的取款密码为######，请妥善保管。",
			"您的操作口令已下发，请输入######继续办理。",
			"Enter ###### in the app to continue. Keep this code secret.",
		},
		"may give a pickup code or a bill": {
			"您的快递已到东门驿站，取件码#-#-####，请及时领取。退订回T",
			"您的包裹已到小区快递柜，请凭######领取，回TD退订",
			"您的包裹已放入东门快递柜，编号######，请及时领取。拒收请回复R",
			"您本月的电费为###元，请于月底前缴纳。拒收请回复R",
			"您本期需要交###.##元，请按时办理。退订回T",
			"Your bill of $##.## is ready for you. Reply STOP to opt out",
		},
		"": {
			"您有一张##元优惠券，快来使用吧！拒收请回复R",
			"会员日充话费立减##元，欢迎参加活动。退订回T",
			"您有####积分即将到期，快来兑换好礼。退订回T",
			"周末签售会还有##个名额，快来参加。退订回T",
			"秋季新品仅需##.##元，欢迎到店选购。退订回T",
			"您的快递已到东门驿站，取件码######，请及时领取。",
			"您的密码已于1#:2#修改，如有疑问请联系客服。",
			"Job ##### has ended with exit code # on the main server.",
		},
	} {
		for _, wording := range wordings {
			rnd := rand.New(rand.NewPCG(1, 2))
			var texts []string
			for range 40 {
				texts = append(texts, regexp.MustCompile(`#`).ReplaceAllStringFunc(wording, func(string) string { return fmt.Sprint(1 + rnd.IntN(9)) }))
			}
			list := propose(texts, 5)
			if len(list) != 1 {
				t.Fatalf("%s: %d proposals, want 1", wording, len(list))
			}
			d := list[0].draft
			if notes := strings.Join(d.Notes, "; "); !strings.HasPrefix(notes, want) || want == "" && notes != "" {
				t.Errorf("%s: the %s %q has the notes %q, want %q", wording, d.Class, d.Text, notes, want)
			}
		}
	}
}
