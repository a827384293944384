package aliyun

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"net/http"
	"strings"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/httpcall"
)

// A failure is the part of a call's result that is safe to log. It holds no data
// from the request.
type failure struct {
	code   string // result code from the API or from this package; not necessarily listed in Table
	status int    // HTTP status; 0 if it is unknown or 200
	detail string // a constant from this package, or the text of a system error

	requestID string // the API's RequestId; may be empty
}

// foreignCode sanitizes an error code that a server returned. If the code equals one of this
// package's internal codes, the result is codeOther. Without this check, a server could answer
// "unreachable", and the client would wrongly conclude that the request was never sent.
func foreignCode(code string) string {
	switch code {
	case codeUnreachable, codeTLS, codeNoRoute, codeNoCredentials, codeTooLate, codeCanceled, codeUnsupported,
		codeTimeout, codeConnectionLost, codeRedirected, codeBadAnswer, codeServerError, codePanic:
		return codeOther
	}
	return code
}

// xmlContentType is the Content-Type of XML error responses from Alibaba Cloud's API gateway.
const xmlContentType = "text/xml;charset=utf-8"

// A reply is the result of an API call. Only the embedded failure struct is safe to log.
// Despite its name, that struct is also set after a successful call, with the code codeOK.
type reply struct {
	failure
	httpcall.Response
	fields map[string]any // the decoded body
}

// text returns a string or number field of the response body. It returns "" if the field is
// missing or has another type.
func (p reply) text(name string) string {
	switch value := p.fields[name].(type) {
	case string:
		return value
	case json.Number:
		return value.String()
	}
	return ""
}

// classify decodes a response and determines its code.
func (r *route) classify(response httpcall.Response) reply {
	got := reply{failure: failure{code: codeBadAnswer}, Response: response}
	if response.Status >= 400 && !r.RPCV1 && response.Header.Get("Content-Type") == xmlContentType {
		got.fields = xmlErrorFields(response.Body)
	} else {
		got.fields = jsonFields(response.Body)
	}
	if got.fields == nil {
		got.detail = "not JSON"
		return got
	}
	if r.site != nil && (response.Status == http.StatusOK || got.fields["Code"] == nil) {
		got.fields["Code"] = got.fields[r.site.CodeField]
	}
	code := got.text("Code")
	if response.Status != http.StatusOK {
		got.status, code = response.Status, got.gatewayCode()
	}
	if code != "" {
		got.code, got.requestID = foreignCode(code), cleanRequestID(cmp.Or(got.text("RequestId"), got.text("requestId")))
	}
	return got
}

// gatewayCode returns the error code of a 4xx or 5xx response, or "". Alibaba Cloud's API
// gateway always includes an error code. A response without a code therefore came from another
// server, such as a proxy.
func (p reply) gatewayCode() string {
	code := cmp.Or(p.fields["Code"], p.fields["code"])
	if p.Status < 400 || code == nil || code == codeOK {
		return ""
	}
	return fmt.Sprint(code)
}

// jsonFields returns the fields of a JSON object, or nil if body is not an object.
func jsonFields(body []byte) map[string]any {
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	var value any
	_ = decoder.Decode(&value) // The error is ignored: value stays nil, so the function returns nil.
	fields, _ := value.(map[string]any)
	return fields
}

// xmlErrorFields returns the fields of a gateway error in XML, or nil if body has another format.
func xmlErrorFields(body []byte) map[string]any {
	var e struct {
		XMLName   xml.Name `xml:"Error"`
		Code      string
		RequestID string `xml:"RequestId"`
	}
	if xml.Unmarshal(body, &e) != nil {
		return nil
	}
	return map[string]any{"Code": strings.TrimSpace(e.Code), "RequestId": e.RequestID}
}

// describeUnknown returns the log detail for a code that is missing from the table.
func (t *Table) describeUnknown(code string, to []provider.Recipient) string {
	if code = t.unknownCode(code, to); code == "" {
		return ""
	}
	return "unknown code " + code
}

// unknownCode returns the given code if it is missing from the table and safe to log. Otherwise
// it returns "". A safe code has the form isv.NAME or isp.NAME and does not reveal the value of
// a template parameter.
func (t *Table) unknownCode(code string, to []provider.Recipient) string {
	name, found := strings.CutPrefix(code, "isv.")
	if !found {
		name, found = strings.CutPrefix(code, "isp.")
	}
	if _, known := t.byCode[code]; known || !found || name == "" || len(name) > 48 {
		return ""
	}
	for _, c := range name {
		if c != '_' && (c < 'A' || c > 'Z') {
			return ""
		}
	}
	for i := range to {
		if revealsParam(name, to[i].Params) {
			return ""
		}
	}
	return code
}

// revealsParam reports whether logging the name of an error code could reveal the value of a
// template parameter. That is the case if either string contains the other. To be safe,
// revealsParam also returns true if the parameters cannot be decoded.
func revealsParam(name, params string) bool {
	var values map[string]string
	if err := json.Unmarshal([]byte(params), &values); err != nil {
		return true
	}
	for _, value := range values {
		value = strings.ToUpper(value)
		if value != "" && (strings.Contains(name, value) || strings.Contains(value, name)) {
			return true
		}
	}
	return false
}

// cleanRequestID returns id if it looks like a UUID, and otherwise "". A value in another
// format could contain private data from the request.
func cleanRequestID(id string) string {
	if len(id) != 36 || strings.Count(id, "-") != 4 || strings.Trim(id, "0123456789ABCDEFabcdef-") != "" {
		return ""
	}
	return id
}

// cleanID returns id unchanged, or "" if it is too long or not printable. The check is needed
// because IDs from the API are stored and logged.
func cleanID(id string) string {
	if len(id) > 64 {
		return ""
	}
	for _, c := range id {
		if c <= ' ' || c > '~' {
			return ""
		}
	}
	return id
}
