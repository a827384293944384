package releasedtest

import (
	"encoding/json"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	webhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"smppbridge/smpp"
)

// These are the forms of a request to the HTTP API, and the dialects.
const (
	jsonBody      = "JSON"
	jsonList      = "JSON with a list of phones"
	jsonTemplate  = "JSON with a template and its values"
	formBody      = "a form with a ref"
	multipartBody = "a multipart form"
	kannel        = "the dialect kannel"
	kannelList    = "the dialect kannel, with a list of phones"
	jasmin        = "the dialect jasmin"
	ownDialect    = "a dialect in GBK"
)

// An apiClient plays the cases of an HTTP account.
type apiClient struct {
	base, account string
	got           *record
}

// messageID matches the id in the answers of the API and the dialects.
var messageID = regexp.MustCompile(`"([0-9a-f]{10})"`)

func (a apiClient) submit(c *testCase, step string) {
	method, path, media, body := a.sendRequest(c)
	answer := a.do(c, fact{otherAnswer, step}, method, path, media, body)
	if m := messageID.FindStringSubmatch(answer); m != nil {
		a.got.addID(c.number, m[1])
	}
}

func (a apiClient) sendRequest(c *testCase) (method, path, media, body string) {
	const send, form = "/api/sms/send", "application/x-www-form-urlencoded"
	fields := map[string]any{"phone": c.to, "content": c.text}
	switch c.form {
	case kannel, kannelList:
		query := url.Values{"username": {a.account}, "password": {password}, "to": {c.to}, "text": {c.text}, "from": {source}}
		if c.form == kannelList {
			query.Set("to", c.to+" "+c.secondPhone())
		}
		return "GET", "/cgi-bin/sendsms?" + c.encode(query, "to"), "", ""
	case jasmin:
		return "POST", "/send", form, url.Values{"username": {a.account}, "password": {password}, "to": {c.to}, "content": {c.text}}.Encode()
	case ownDialect:
		text, _ := smpp.EncodeText(smpp.DataCodingDefault, smpp.AlphabetGBK, c.text) // An empty text is a case, too.
		values := url.Values{"account": {a.account}, "password": {password}, "mobile": {c.to}, "content": {text}}
		return "POST", "/sms.aspx", form, c.encode(values, "mobile")
	case formBody:
		return "POST", send, form, url.Values{"phone": {c.to}, "content": {c.text}, "ref": {fmt.Sprint("order-", c.number)}}.Encode()
	case multipartBody:
		var b strings.Builder
		w := multipart.NewWriter(&b)
		_, _, _ = w.WriteField("phone", c.to), w.WriteField("content", c.text), w.Close() // A Builder never fails.
		return "POST", send, w.FormDataContentType(), b.String()
	case jsonList:
		fields["phone"] = []string{c.to, c.secondPhone()}
	case jsonTemplate:
		fields = map[string]any{"phone": c.to, "template": "SMS_PARCEL", "params": map[string]string{"place": c.text}, "sign": "速通商城"}
	}
	if c.cancelled {
		fields["send_at"], fields["ttl"] = time.Now().Add(time.Hour).Format(time.RFC3339), 1200
	}
	text, _ := json.Marshal(fields) // This cannot fail for these types.
	return "POST", send, "application/json", string(text)
}

// encode encodes a form. If the case has a list, that list is the value of phoneField, octet for octet.
func (c *testCase) encode(form url.Values, phoneField string) string {
	if c.list == "" {
		return form.Encode()
	}
	form.Del(phoneField)
	return form.Encode() + "&" + phoneField + "=" + c.list
}

func (a apiClient) query(c *testCase, step string) {
	for _, id := range a.got.idsOf(c.number) {
		a.do(c, fact{otherQuery, step}, "GET", "/api/sms/messages/"+id, "", "")
	}
}

func (a apiClient) cancel(c *testCase) {
	for _, id := range a.got.idsOf(c.number) {
		a.do(c, fact{otherQuery, "cancel"}, "DELETE", "/api/sms/messages/"+id, "", "")
	}
}

// do makes a request, and records its answer. An error counts as the answer.
func (a apiClient) do(c *testCase, f fact, method, path, media, body string) string {
	req, _ := http.NewRequest(method, a.base+path, strings.NewReader(body)) // The URL is valid.
	req.Header.Set("Content-Type", media)
	if strings.HasPrefix(path, "/api/") {
		req.SetBasicAuth(a.account, password)
	}
	resp, err := httpClient.Do(req)
	if err != nil {
		a.got.add(c.number, f, err.Error())
		return ""
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	a.got.add(c.number, f, fmt.Sprintf("%s, %s, error %v", resp.Status, resp.Header.Get("Content-Type"), err))
	if strings.HasPrefix(path, "/api/") {
		a.got.addJSON(c.number, fact{f.kind, f.name + " body"}, string(answer))
	} else { // The caller of a dialect compares the octets.
		a.got.add(c.number, fact{f.kind, f.name + " body"}, fmt.Sprintf("%q", answer))
	}
	return string(answer)
}

// webhookReceiver records the events of a webhook, and whether the key has signed them.
func webhookReceiver(got *record, key func() *webhooks.Webhook) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			w.WriteHeader(http.StatusBadRequest) // The node repeats the event.
			return
		}
		var event struct {
			Type string
			Data struct{ Phone string }
		}
		_ = json.Unmarshal(body, &event) // An unreadable event is recorded as stray.
		number, name := caseOf(event.Data.Phone), event.Type+" "+event.Data.Phone
		got.add(number, fact{kind: otherWebhook}, fmt.Sprintf("%s, signature error %v", name, key().VerifyIgnoringTimestamp(body, r.Header)))
		got.addJSON(number, fact{otherWebhook, name}, string(body))
	}
}
