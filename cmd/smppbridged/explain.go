package main

import (
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"smppbridge/bridge/billing"
	"smppbridge/bridge/dispatch"
	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store"
)

// These constants limit a request to /v1/explain.
const (
	maxExplainBody = 64 << 10
	maxCandidates  = 100
)

var errExplainBody = errors.New("the body must be a JSON object of at most 64 KiB with text or messages, and optionally account, template, sign_name and candidates")

// explain serves /v1/explain, which shows how a text matches the templates of this node's
// current policy.
func (n *node) explain(w http.ResponseWriter, r *http.Request) {
	req := adminapi.ExplainRequest{Candidates: adminapi.DefaultCandidates}
	d := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxExplainBody))
	d.DisallowUnknownFields()
	if d.Decode(&req) != nil {
		// The response omits the decoder's error, which may quote private data.
		writeError(w, http.StatusBadRequest, errExplainBody)
		return
	}
	switch x, err := n.bridge.Explainer(req.Account, req.SignName); {
	case errors.Is(err, policy.ErrUnknownAccount):
		writeError(w, http.StatusNotFound, err)
	case err != nil:
		writeError(w, http.StatusServiceUnavailable, err)
	case req.Messages == nil && req.Template != "", req.Messages != nil && req.Account == "":
		writeError(w, http.StatusBadRequest, errors.New(`"template" requires "messages", and "messages" requires "account"`))
	case req.Template != "" && !x.Account().MayUseTemplate(req.Template):
		writeError(w, http.StatusNotFound, errors.New("the account has no such template"))
	case req.Messages != nil:
		writeJSON(w, http.StatusOK, previewMessages(x, &req))
	default:
		writeJSON(w, http.StatusOK, x.Explain(req.Text, min(req.Candidates, maxCandidates)))
	}
}

// previewMessages returns the text and the price of each message in the request.
func previewMessages(x *policy.Explainer, req *adminapi.ExplainRequest) adminapi.Preview {
	a := x.Account()
	p := adminapi.Preview{CountryCode: a.CountryCode, Messages: make([]adminapi.MessagePreview, len(req.Messages))}
	p.Variables, _ = a.TemplateSet.Variables(req.Template)
	for i, m := range req.Messages {
		d := policy.Draft{Dest: store.Address{Addr: m.Phone}, Text: m.Text, TemplateCode: req.Template, SignName: req.SignName}
		if m.Params != nil {
			params, _ := json.Marshal(m.Params) // Encoding a map of strings cannot fail.
			d.Params = string(params)
		} else if m.Text == "" && req.Template != "" {
			d.Params = "{}"
		}
		msg, t, err := x.Preview(&d, time.Now())
		if err != nil {
			p.Messages[i].Refused = err.Error()
			continue
		}
		text, _ := a.TemplateSet.Text(t.Code, msg.Params)
		segments := dispatch.Segments(a, t, msg)
		p.Messages[i] = adminapi.MessagePreview{Phone: msg.Phone, Text: "【" + msg.SignName + "】" + text,
			Segments: segments, Cost: billing.AmountOf(t.ClassRules.Cost) * billing.Amount(segments)}
	}
	return p
}
