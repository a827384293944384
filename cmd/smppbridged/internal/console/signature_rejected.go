package console

import (
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store/errcode"
)

const (
	// alarmLag is the longest time from a rejection to the start of its alarm.
	alarmLag = 10 * time.Minute
	// rejectedWithinDays covers the time for which a rejected message may have waited.
	rejectedWithinDays = 4
	// maxRejections is the number of messages in which the console looks for a rejected signature.
	maxRejections = 100
)

// rejectedSignature reports whether a problem is the rejection of a signature. Only the journal
// knows which one, because the provider may still list it as approved. The name is empty if
// the signature has been replaced since.
func (r *request) rejectedSignature(p problemRow) (name string, isRejected bool) {
	if p.Alert == nil || p.Alert.Name != "TemplateBlocked" { // A row of refusals has no alert.
		return "", false
	}
	ofSignature := r.rejectionsDuring(p, errcode.Signature)
	if len(ofSignature) == 0 {
		return "", false
	}
	ofTemplate := r.rejectionsDuring(p, errcode.Template)
	if len(ofTemplate) > 0 && ofTemplate[0].EndedAt.After(ofSignature[0].EndedAt) {
		return "", false
	}
	catalogs, _ := r.catalogs() // Without an answer, a replaced signature is named too.
	for _, m := range ofSignature {
		if catalogs.FormerSignatures[m.Sign] == "" {
			return m.Sign, true
		}
	}
	return "", true
}

// rejectionsDuring returns the newest messages of a template's problem that have the given err.
// It returns none if the journal cannot answer.
func (r *request) rejectionsDuring(p problemRow, err string) (list []journal.Record) {
	f := journal.Filter{Template: p.Object, Err: err, Since: journal.DayOf(p.Since).Start().AddDate(0, 0, -rejectedWithinDays)}
	found, _ := adminapi.FindMessages.Call(r.Context(), shared{r, statusInterval}, journal.Query{Filter: f, Limit: maxRejections}, nil)
	for _, m := range found.Messages {
		isOurs := errcode.Cause(m.Err, m.Code) == err
		if isOurs && m.EndedAt.After(p.Since.Add(-alarmLag)) {
			list = append(list, m)
		}
	}
	return list
}
