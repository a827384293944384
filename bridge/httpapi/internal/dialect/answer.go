package dialect

import (
	"cmp"
	"encoding/json"
	"html"
	"io"
	"mime"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"

	"smppbridge/smpp"
)

// An Outcome is what the HTTP API would answer.
type Outcome struct {
	Status  int         // HTTP status
	Code    smpp.Status // 0 = accepted
	Message string
	ID      string
	Count   int // accepted numbers
}

// Write answers in the caller's words. It adds no line end, because some callers compare the
// whole body with one string.
func (d *Dialect) Write(w http.ResponseWriter, o Outcome) {
	if o.Status == http.StatusGatewayTimeout { // No old format can say "perhaps".
		w.WriteHeader(o.Status)
		return
	}
	body := d.Answer.Refused
	switch {
	case o.Code == smpp.StatusOK:
		body = d.Answer.OK
	case o.Code == smpp.StatusInvPaswd:
		body = cmp.Or(d.wrongLogin, body)
	}
	for name, own := range map[string]string{"phone: ": d.Fields.Phone, "content: ": d.Fields.Content} {
		if rest, ok := strings.CutPrefix(o.Message, name); ok {
			o.Message = own + ": " + rest
			break
		}
	}
	charset := "utf-8"
	if d.Charset == "gbk" {
		charset = d.Charset
	}
	contentType := cmp.Or(d.Answer.Type, "text/plain; charset="+charset)
	body = strings.NewReplacer("${id}", o.ID, "${code}", strconv.Itoa(int(o.Code)), "${count}", strconv.Itoa(o.Count),
		"${message}", escape(contentType, o.Message)).Replace(body)
	if e, err := htmlindex.Get(cmp.Or(charsetOf(contentType), charset)); err == nil {
		body, _ = encoding.ReplaceUnsupported(e.NewEncoder()).String(body) // This encoder does not fail.
	}
	w.Header().Set("Content-Type", contentType)
	w.WriteHeader(d.Status(o.Status))
	_, _ = io.WriteString(w, body) // An error means that the caller has disconnected.
}

// Status returns what the caller gets in place of a status of the HTTP API.
func (d *Dialect) Status(native int) int { return cmp.Or(d.Answer.Status, d.statuses[native], native) }

func charsetOf(contentType string) string {
	_, params, _ := mime.ParseMediaType(contentType) // A malformed type declares nothing.
	return params["charset"]
}

// escape makes a text safe inside a string of the given type.
func escape(contentType, text string) string {
	switch t := strings.ToLower(contentType); {
	case strings.Contains(t, "json"), strings.Contains(t, "javascript"):
		quoted, _ := json.Marshal(text) // Encoding a string cannot fail.
		return string(quoted[1 : len(quoted)-1])
	case strings.Contains(t, "xml"), strings.Contains(t, "html"):
		return html.EscapeString(text)
	case strings.Contains(t, "urlencoded"):
		return url.QueryEscape(text)
	}
	return strings.ReplaceAll(text, `"`, "'") // Jasmin puts the message in quotes, and some APIs label JSON as text.
}
