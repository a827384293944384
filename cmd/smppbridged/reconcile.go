package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs/textfile"
)

// reconcileWithin is the timeout for querying one day's SMS counts from all Alibaba Cloud
// accounts.
const reconcileWithin = time.Minute

// maxDays is the maximum number of days in a request to /v1/days. The store keeps fewer days
// than this.
const maxDays = 60

const dayFormat = "20060102"

// errDay is returned for a date in an unknown format.
var errDay = errors.New("not a date; write the year first, such as 2026-11-20 or 20261120")

// beijing returns the time zone of the daily counts.
func beijing() *time.Location { return time.FixedZone("UTC+8", 8*60*60) }

// handleReconcile registers two HTTP handlers. One shows the daily SMS counts. The other
// compares these counts with Alibaba Cloud's statistics.
func (n *node) handleReconcile(mux *http.ServeMux) {
	mux.HandleFunc("GET /v1/days", n.started(n.days))
	mux.HandleFunc("POST /v1/reconcile", n.started(n.reconcile))
}

// reconcileLeading compares the daily counts with Alibaba Cloud's statistics while this node is
// the leader.
func (n *node) reconcileLeading(ctx context.Context) error { return n.reconciler.Run(ctx) }

// queryDay parses a query parameter as a date.
func (n *node) queryDay(r *http.Request, name string, otherwise time.Time) (time.Time, error) {
	v := r.URL.Query().Get(name)
	if v == "" {
		return otherwise, nil
	}
	v = strings.TrimSpace(textfile.Fold(v))
	for _, layout := range []string{dayFormat, "2006-1-2", "2006/1/2", "2006.1.2", "2006年1月2日"} {
		if day, err := time.ParseInLocation(layout, v, beijing()); err == nil {
			return day, nil
		}
	}
	return time.Time{}, fmt.Errorf("%s: %w", name, errDay)
}

// days serves the daily SMS counts. The query parameters "from" and "to" are dates in UTC+8.
// They default to yesterday and today.
func (n *node) days(w http.ResponseWriter, r *http.Request) {
	today := n.cluster.Now().In(beijing())
	from, err := n.queryDay(r, "from", today.AddDate(0, 0, -1))
	to, errTo := n.queryDay(r, "to", today)
	if err = errors.Join(err, errTo); err == nil && to.Sub(from) > maxDays*24*time.Hour {
		err = fmt.Errorf("more than %d days", maxDays)
	}
	if err != nil {
		writeError(w, http.StatusBadRequest, err)
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), routesWithin)
	defer cancel()
	if err := n.cluster.Sync(ctx); err != nil {
		writeError(w, http.StatusServiceUnavailable, err)
		return
	}
	counts, err := n.store.Days(from.Format(dayFormat), to.Format(dayFormat))
	if err != nil {
		writeError(w, http.StatusInternalServerError, err)
		return
	}
	doc := adminapi.Days{Days: []adminapi.Day{}}
	for i := range counts {
		c := &counts[i]
		doc.Days = append(doc.Days, adminapi.Day{
			Day: c.Day, Route: c.Route, Template: c.Template, Sent: c.Sent, Segments: c.Segments,
			Delivered: c.Delivered, Failed: c.Failed, Unknown: c.Unknown, Uncertain: c.Uncertain,
		})
	}
	writeJSON(w, http.StatusOK, doc)
}

// reconcile compares one day's counts with Alibaba Cloud's statistics. The default day is
// yesterday. The result is not stored.
func (n *node) reconcile(w http.ResponseWriter, r *http.Request) {
	day, err := n.queryDay(r, "day", n.cluster.Now().AddDate(0, 0, -1))
	if err != nil {
		writeError(w, http.StatusBadRequest, err)
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), reconcileWithin)
	defer cancel()
	accounts, err := n.reconciler.Compare(ctx, day)
	if err != nil {
		writeError(w, http.StatusBadGateway, err)
		return
	}
	writeJSON(w, http.StatusOK, adminapi.Reconciled{Accounts: accounts})
}
