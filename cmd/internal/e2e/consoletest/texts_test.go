package consoletest

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/cmd/internal/e2e/daemontest"
	"smppbridge/cmd/internal/onboard/textgen"
	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

// The simulator has approved only the first of these wordings.
var hospitalWordings = []string{
	"您的账户于${datetime}支出${amount}元，余额${balance}元。",
	"${name}您好，您已成功预约${day}${dept}门诊，请提前取号。",
	"您正在为就诊卡${card}办理挂失，验证码${code}，5分钟内有效。",
	"${name}，您的检验报告（编号${orderno}）已出，请到自助机打印。",
	"冷库${count}号探头读数${temperature}度，超出设定范围，请值班员查看。",
}

func TestRefusedTextsAreFiledByHand(t *testing.T) {
	onAPhone(t, func(t *testing.T, b *browser) {
		h := newHospital(startNode(t, t.TempDir()), "<b>氧气站</b>${count}号汇流排压力偏低，请巡查。")
		b.open(h.console() + "/accounts/otp/texts?from=sample")
		b.seeNext("collect")
		b.follow("#next button", "")
		b.backToMove()
		if accepted := h.submit(100); accepted > 0 {
			t.Fatalf("%d texts are accepted without a template", accepted)
		}
		causes := map[string]string{
			"near":          "您的验证码是471153，10分钟内有效，请勿泄露。",
			"kind":          "您的验证码是47A153，5分钟内有效，请勿泄露。",
			"bad_character": "尊敬的www.example.com，您的订单A1已发货，请注意查收。",
			"signature":     "【别家医院】您的验证码是471153，5分钟内有效，请勿泄露。",
		}
		for _, text := range causes {
			h.send(customerPhone, text)
		}
		b.follow("[data-next=collecting] a", "")
		b.see("[data-standing=to_file]", "<b>氧气站</b>")

		codes := h.fileDrafts(b)
		h.audit(codes[0], "AUDIT_STATE_NOT_PASS")
		h.audit(codes[1], "AUDIT_STATE_PASS")
		b.checkStates()
		b.see("[data-standing=to_correct] summary", "场景不明确")
		b.see("[data-standing=in_audit] .badge", b.say("In review", "审核中"))
		eval[bool](b, `[...document.querySelectorAll('.rows > details')].every(row => row.open = true)`)
		for cause := range causes {
			b.see("[data-cause="+cause+"]", "")
		}
		b.inspect()
		b.confirm(b.say("Stop collecting", "结束收集"))
		b.backToMove()
		b.see("#collect button", b.say("Collect messages", "开始收集"))
	})
}

// A hospital has an old application, and a person with access to Alibaba Cloud's console.
type hospital struct {
	*node
	esme     *smpptest.ESME
	texts    *textgen.Generator
	day      int
	receipts []string
}

func newHospital(n *node, moreWordings ...string) *hospital {
	texts, err := textgen.New(slices.Concat(hospitalWordings, moreWordings), 1)
	must(n.t, err)
	return &hospital{node: n, texts: texts}
}

// connect binds anew. The node ends a bind that nobody reads while the browser works.
func (h *hospital) connect() {
	if h.esme != nil {
		h.esme.Close()
	}
	h.esme = smpptest.Dial(h.t, h.Addr("SMPP"))
	h.esme.MustBind(smpp.Transceiver, "otp", "secret")
}

// submit sends new texts, each to another phone, and returns how many were accepted.
func (h *hospital) submit(count int) (accepted int) {
	h.connect()
	h.day++
	for i, text := range h.texts.Strings(textgen.Options{Count: count, Day: h.day}) {
		if h.send(fmt.Sprintf("1380%d%06d", h.day, i), text) == smpp.StatusOK {
			accepted++
		}
	}
	return accepted
}

func (h *hospital) send(phone, text string) smpp.Status {
	octets, err := smpp.EncodeText(smpp.DataCodingUCS2, smpp.AlphabetGSM7, text)
	must(h.t, err)
	h.esme.Send(&smpp.SubmitSM{DestinationAddr: phone, DataCoding: smpp.DataCodingUCS2, ShortMessage: octets, RegisteredDelivery: 1})
	for {
		if header := h.next(); header.ID == smpp.SubmitSMRespID {
			return header.Status
		}
	}
}

// next reads a PDU, and keeps it if it is a receipt.
func (h *hospital) next() smpp.Header {
	header, pdu := h.esme.Next()
	if receipt, ok := pdu.(*smpp.DeliverSM); ok {
		h.receipts = append(h.receipts, string(receipt.ShortMessage))
		h.esme.Respond(header.Sequence, smpp.StatusOK, &smpp.DeliverSMResp{})
	}
	return header
}

func (h *hospital) delivered(accepted int) int {
	for len(h.receipts) < accepted {
		h.next()
	}
	return strings.Count(strings.Join(h.receipts, "\n"), "stat:DELIVRD")
}

// cloudConsole returns a client that stands for the provider's own console. Its route is "console".
func (h *hospital) cloudConsole() *aliyun.Client {
	key, err := aliyun.Static("sim-key", daemontest.SimSecret, "")
	must(h.t, err)
	api, err := aliyun.New(aliyun.Config{Routes: []aliyun.Route{
		{Name: "console", Endpoint: h.Addr("simulator"), Plain: true, Credentials: key, Workers: 1, Timeout: time.Minute}}})
	must(h.t, err)
	return api
}

// fileDrafts copies each draft of the page into the simulator, with other names for its variables.
func (h *hospital) fileDrafts(b *browser) (codes []string) {
	api := h.cloudConsole()
	for _, fields := range eval[[][]string](b, `[...document.querySelectorAll('.draft')].map(d =>
		[d.querySelector('[data-class]').dataset.class, d.querySelector('ul').textContent, ...[...d.querySelectorAll('.copy')].map(e => e.textContent)])`) {
		a := aliyun.TemplateApplication{Class: fields[0], Signature: fields[2], Name: fields[3],
			Text: strings.ReplaceAll(fields[4], "${", "${my_"), Remark: fields[5], Attributes: map[string]string{}}
		for _, m := range regexp.MustCompile(`\$\{(\w+)\}[^(（]*[(（](\w+)`).FindAllStringSubmatch(fields[1], -1) {
			a.Attributes["my_"+m[1]] = m[2]
		}
		code, _, err := api.FileTemplate(h.t.Context(), "console", a)
		must(h.t, err)
		codes = append(codes, code)
	}
	if len(codes) < len(hospitalWordings)-1 {
		h.t.Fatalf("the page has %d drafts, want one for each new wording", len(codes))
	}
	return codes
}

func (h *hospital) audit(code, status string) { h.review("template", code, status) }

// review sets the status of a "template" or a "sign" in the simulator.
func (h *hospital) review(kind, code, status string) {
	h.putAudit(fmt.Sprintf(`{"account":"dev",%q:%q,"status":%q,"reason":"场景不明确"}`, kind, code, status))
}

func (h *hospital) putAudit(body string) {
	req, err := http.NewRequest(http.MethodPut, "http://"+h.Addr("simulator")+"/sim/audit", strings.NewReader(body))
	must(h.t, err)
	resp, err := http.DefaultClient.Do(req)
	must(h.t, err)
	if resp.Body.Close(); resp.StatusCode >= http.StatusMultipleChoices {
		h.t.Fatalf("audit %s: %s", body, resp.Status)
	}
}
