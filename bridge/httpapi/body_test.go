package httpapi

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"mime/multipart"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"

	"smppbridge/bridge/policy"
	"smppbridge/smpp"
)

func TestDecodeCodes(t *testing.T) {
	const object, form = `{"phone":13800138000,"content":"hello"`, "phone=13800138000&content=hello"
	for want, bodies := range map[smpp.Status][]string{
		0: {"\uFEFF\n" + object + `,"ref":null,"ttl":"120"}`, object + `,"ttl":120.0,"params":[],"to":null}`, form + ";&send_at=2026-01-05T20:00:00+08:00",
			form + "&ref=a", form + "&ref=" + strings.Repeat("azAZ09-_", 8), form + "&ttl=1&", "content=a&phone=1" + strings.Repeat(",1", 199)},
		11: {`{}`, `{"phone":""}`, `{"phone":true}`},
		51: {`{"phone":[]}`, "phone=1" + strings.Repeat(",1", 200)},
		97: {form + "&send_at=2026-01-05T20:00:00", form + "&send_at=", form + "&send_at=0001-01-01T00:00:00Z"},
		98: {form + "&ttl=0", form + "&ttl=5m", form + "&ttl=-1", object + `,"ttl":[1]}`},
		99: {"phone=1", "phone=1&content="},
		192: {"", "{", "[1]", "--", object + "}x", object + `,"\u0070hone":null}`, object + `,"sign":"\ud800"}`, form + "%C4%E3", form + "\xc4\xe3", form + "%", form + "&world",
			form + "&138=1&138=2", form + "&%=1", form + "&%C4=1"},
		196: {object + `,"Ref":"a"}`, form + "&to=1", form + "&13800138000=1", form + "&template=A", form + "&ref=a+b", form + "&ref=", form + "&ref=" + strings.Repeat("a", 65),
			`phone=1&params={"a":1}`, `phone=1&template=A&params={"a":1,"a":2}`, `phone=1&template=A&params={"a":[]}`, `phone=1&template=A&params=[1]`, `{"phone":1,"content":{}}`,
			form + "&ref=test/a", form + "&ref=a.b", form + "&ref=é", form + "&ref=a[", form + "&ref=a~", object + `,"ref":true}`, object + `,"sign":["a"]}`, `{"phone":1,"template":true}`,
			form + `&params={"a":1}`, "phone=1&params=[]", `phone=1&template=A&params={"a":true}`, `phone=1&template=A&params={"138":[]}`, form + "&hello+you=1"},
	} {
		for _, body := range bodies {
			got := Error{}
			if _, err := decodeRequest([]byte(body), ""); err != nil {
				got = *err
			}
			if got.Code != want || strings.Contains(got.Message, "138") || strings.Contains(got.Message, "hello") {
				t.Errorf("%q: code = %d, message = %q; want code %d and a message without field values", body, got.Code, got.Message, want)
			}
		}
	}
}

func TestPlusInForm(t *testing.T) {
	for field, want := range map[string]string{
		"+13105550100,+13105550101":         "[+13105550100 +13105550101]",
		"13800138000,+85291234567":          "[13800138000 +85291234567]",
		"13800138000, 13900139000":          "[13800138000 13900139000]",
		"+8613800138000, 13900139000":       "[+8613800138000 13900139000]",
		"+85291234567, 13900139000":         "[+85291234567 13900139000]",
		"+8613800138000, +13105550101":      "[+8613800138000 +13105550101]",
		"+8613800138000,+13900139000,+":     "[+8613800138000 13900139000 ]",
		"%2B86+138,+%2B86139":               "[+86 138 +86139]",
		"91234569%2C%2061234560":            "[91234569 61234560]",
		"91234569%2c++61234560":             "[91234569 61234560]",
		"91234569, 61234560":                "[91234569 61234560]",
		"%2061234560":                       "[61234560]",
		"%2B13105550100%2C+13900139000":     "[+13105550100 13900139000]",
		"%20%2B85291234567,%20+85361234567": "[+85291234567 +85361234567]",
		"13800138000,+１３９００１３９０００":          "[13800138000 １３９００１３９０００]",
		"%E2%80%AD+13105550100":             "[+13105550100]",
		"%C2%A0+13800138000":                "[13800138000]",
		"（+1）3105550100":                    "[+（ 1）3105550100]",
		"(+1)3105550100":                    "[+( 1)3105550100]",
		"+%C2%A0%2B8613900139000":           "[+8613900139000]",
		"%28+139%2900139007":                "[( 139)00139007]",
		"%28+010%2912345678":                "[( 010)12345678]",
		"%28+138+%29+2345+6789":             "[( 138 ) 2345 6789]",
		"13800138000,+(%2B86)13900139000":   "[13800138000 (+86)13900139000]",
		"13800138000,+%E2%80%AD%2B86139":    "[13800138000 +86139]",
		"13800138000.0,+13900139000.0":      "[13800138000.0 13900139000.0]",
	} {
		if q, err := decodeRequest([]byte("content=x&phone="+field), ""); err != nil || fmt.Sprint(q.phones) != want {
			t.Errorf("%s: phones = %v, error = %v; want %s", field, q.phones, err, want)
		}
	}
}

func TestBlankBeforeFullWidthDigitInGBK(t *testing.T) {
	body := "content=x&phone=13800138000,+%A3%B13900139000"
	q, err := decodeRequest([]byte(body), "application/x-www-form-urlencoded; charset=GBK")
	if want := "[13800138000 １3900139000]"; err != nil || fmt.Sprint(q.phones) != want {
		t.Errorf("phones = %v, error = %v; want %s", q.phones, err, want)
	}
}

func TestDirectionMarkBeforePlusInGB18030(t *testing.T) {
	body := "content=x&phone=%81%36%A5%30+13105550100"
	q, err := decodeRequest([]byte(body), "application/x-www-form-urlencoded; charset=GB18030")
	if want := "[+\u200e 13105550100]"; err != nil || fmt.Sprint(q.phones) != want {
		t.Errorf("phones = %q, error = %v; want %q", q.phones, err, want)
	}
}

func TestExponentsAreWrittenOut(t *testing.T) {
	for number, want := range map[string]string{
		"1.25000005E7": "12500000.5", "1E+2": "100", "1.0E7": "10000000", "-1.0e-4": "-0.0001", "0E-8": "0", "0.05e1": "0.5",
		"1.2345678901234567890123e21": "1234567890123456789012.3", "1.50": "1.50", `"1E5"`: "1E5", "1e65": "", "1e-99999999999999999999": "",
		"1e64": "1" + strings.Repeat("0", 64), "1e-64": "0." + strings.Repeat("0", 63) + "1", "1e-65": "", "-0e1": "0",
	} {
		text, textErr := decodeRequest([]byte(`{"phone":1,"content":`+number+`}`), "")
		params, paramsErr := decodeRequest([]byte(`phone=1&template=A&params={"a":`+url.QueryEscape(number)+`}`), "")
		if refused := want == ""; (textErr != nil) != refused || (paramsErr != nil) != refused || !refused && (text.draft.Text != want || params.params["a"] != want) {
			t.Errorf("%s: content = %q, %v; parameter = %q, %v; want %q", number, text.draft.Text, textErr, params.params["a"], paramsErr, want)
		}
	}
	q, err := decodeRequest([]byte(`{"phone":[1.3900130005E10,1.3800138E10,1.39001e+10],"content":"a","ttl":1.2E2,"ref":1E2}`), "")
	if got, want := fmt.Sprint(q.phones, q.draft.TTL, " ", q.draft.Ref), "[13900130005 13800138000 1.39001e+10] 2m0s 1E2"; err != nil || got != want {
		t.Errorf("phones, ttl and ref = %s, %v; want %s", got, err, want)
	}
}

func TestDeclaredCharset(t *testing.T) {
	gbk, big5, utf := simplifiedchinese.GB18030, traditionalchinese.Big5, encoding.Nop
	for _, tt := range []struct {
		declared, text string
		sentAs         encoding.Encoding
	}{
		{"text/plain; charset=GBK", "郑伟", gbk}, // also valid UTF-8
		{`a/b;Charset="gb2312"`, "王乗", gbk},    // ends with a backslash
		{"charset=GB18030", "𠮷€", gbk},
		{"a/b; boundary=?; charset=big5", "許功蓋", big5},
		{"a/b; charset=GBK", "验证", utf}, // also valid GBK
		{"a/b; charset=GBK", "，，", utf},
		{"a/b; charset=GBK", "。。", utf},
		{"a/b; charset=GBK", "€", utf},
		{"a/b, charset=cp936", "验证", gbk},
		{"a/b; charset=ISO-8859-1", "验证é", utf},
	} {
		octets, err := tt.sentAs.NewEncoder().String(tt.text)
		if err != nil {
			t.Fatal(err)
		}
		const parts = "--b\nContent-Disposition: form-data; name=phone\n\n1\n--b\nContent-Disposition: form-data; name=content\nContent-Type: %s\n\n%s\n--b--"
		for body, header := range map[string]string{
			`{"phone":1,"content":"` + octets + `"}`:     tt.declared,
			"phone=1&content=" + url.QueryEscape(octets): tt.declared,
			"phone=1&content=" + octets:                  tt.declared,
			fmt.Sprintf(parts, "text/plain", octets):     tt.declared,
			fmt.Sprintf(parts, tt.declared, octets):      "a/b; charset=UTF-8",
		} {
			if q, err := decodeRequest([]byte(body), header); err != nil || q.draft.Text != tt.text {
				t.Errorf("%q as %s: text = %q, %v; want %q", body, header, q.draft.Text, err, tt.text)
			}
		}
	}
	if _, err := decodeRequest([]byte("phone=1&content=%D6%A3%CE"), "a/b; charset=GBK"); err == nil {
		t.Error("half a GBK character is accepted")
	}
}

// randomFields returns the fields of a valid request in random order. It also returns the
// expected result of decoding those fields.
func randomFields(rng *rand.Rand) (pairs [][2]string, d policy.Draft) {
	pieces := []string{"a", "7", " ", "+", "&", "=", "%41", ";", `"`, `\`, "\r\n", "--", "{", "验", "😀", "\x00", "null"}
	for range 1 + rng.IntN(12) {
		d.Text += pieces[rng.IntN(len(pieces))]
	}
	d.Ref, d.TTL = fmt.Sprint("r:", rng.Uint64()), time.Duration(1+rng.IntN(9999))*time.Second
	d.SendAt, d.SignName = time.Unix(rng.Int64N(1<<31), 0).UTC(), "测试"
	f := map[string]string{"phone": "+8613800138000, 13900139000 ", "sign": d.SignName, "ref": d.Ref, "ttl": fmt.Sprint(d.TTL.Seconds()),
		"send_at": d.SendAt.In(time.FixedZone("", 3600*(rng.IntN(24)-12))).Format(time.RFC3339)}
	if rng.IntN(2) == 0 {
		f["content"] = d.Text
	} else {
		f["template"], f["params"] = "SMS_1", `{ "b": 1.50, "c": null, "a": `+jsonString(d.Text)+"}"
		d.Text, d.TemplateCode, d.Params = "", "SMS_1", `{"a":`+jsonString(d.Text)+`,"b":"1.50"}`
	}
	names := slices.Sorted(maps.Keys(f))
	for _, i := range rng.Perm(len(names)) {
		pairs = append(pairs, [2]string{names[i], f[names[i]]})
	}
	return pairs, d
}

func jsonString(s string) string {
	b, _ := json.Marshal(s)
	return string(b)
}

// encodeFields returns the fields as JSON, as a multipart form and as a urlencoded form.
func encodeFields(pairs [][2]string) [3][]byte {
	var members, form []string
	var parts bytes.Buffer
	w := multipart.NewWriter(&parts)
	_ = w.SetBoundary("----boundary")
	for _, p := range pairs {
		v := p[1]
		if p[0] != "params" && p[0] != "ttl" {
			v = jsonString(v)
		}
		members, form = append(members, jsonString(p[0])+":"+v), append(form, p[0]+"="+url.QueryEscape(p[1]))
		_ = w.WriteField(p[0], p[1])
	}
	_ = w.Close()
	return [3][]byte{[]byte("{" + strings.Join(members, ",") + "}"), parts.Bytes(), []byte(strings.Join(form, "&"))}
}

// All body formats must decode to the same request. Repeated and misspelt fields must be
// refused. Truncated JSON and truncated multipart forms must be refused too. A damaged body
// must never decode to invalid UTF-8.
func TestDecodeRandomBodies(t *testing.T) {
	for seed := range uint64(300) {
		rng := rand.New(rand.NewPCG(seed, 0))
		refused := func(want smpp.Status, body []byte) {
			if _, err := decodeRequest(body, ""); err == nil || err.Code != want {
				t.Fatalf("seed %d: %q: error = %v, want code %d", seed, body, err, want)
			}
		}
		pairs, want := randomFields(rng)
		twice := encodeFields(append(pairs, pairs[0]))
		misspelt := encodeFields(append(pairs, [2]string{strings.ToUpper(pairs[0][0]), "1"}))
		for format, body := range encodeFields(pairs) {
			q, err := decodeRequest(body, "")
			if q.draft.SendAt = q.draft.SendAt.UTC(); err != nil || q.draft != want || fmt.Sprint(q.phones) != "[+8613800138000 13900139000]" {
				t.Fatalf("seed %d: %q: request = %+v, error = %v; want %+v", seed, body, q, err, want)
			}
			refused(192, twice[format])
			refused(196, misspelt[format])
			if format < 2 {
				refused(192, body[:rng.IntN(len(bytes.TrimSpace(body)))])
			}
			body[rng.IntN(len(body))] = byte(rng.Uint32())
			if q, err := decodeRequest(body, ""); err == nil && !utf8.ValidString(fmt.Sprint(q)) {
				t.Fatalf("seed %d: body %q was decoded to invalid UTF-8", seed, body)
			}
		}
	}
}
