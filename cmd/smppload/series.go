package main

import (
	"time"

	"smppbridge/smpp"
)

// A series holds statistics for each second of a load test.
type series struct {
	rows    []seriesRow
	resp    *histogram // submit_sm_resp latencies in the current second
	receipt *histogram // receipt latencies in the current second
}

// A seriesRow holds the statistics of one second. A latency belongs to the second in which the
// response or receipt arrived.
type seriesRow struct {
	Second    int     `json:"second"`    // seconds since the start of the run
	Submitted uint64  `json:"submitted"` // submits sent in this second and answered at any time
	Accepted  uint64  `json:"accepted"`
	Refused   uint64  `json:"refused"`
	Receipts  uint64  `json:"receipts"` // number of messages that got their final receipt
	RespP50   float64 `json:"resp_p50"` // milliseconds from the submit's scheduled time to its submit_sm_resp
	RespP99   float64 `json:"resp_p99"`
	RespMax   float64 `json:"resp_max"`
	DoneP50   float64 `json:"done_p50"` // milliseconds from the submit's scheduled time to its receipt
	DoneP99   float64 `json:"done_p99"`
}

func newSeries() *series {
	return &series{rows: []seriesRow{{}}, resp: new(histogram), receipt: new(histogram)}
}

// advance adds rows until the last row covers the given time. It never moves back, so an event
// with an earlier time is counted in the last row.
func (s *series) advance(now time.Duration) {
	for len(s.rows) <= int(now/time.Second) {
		s.finish()
		s.rows = append(s.rows, seriesRow{Second: len(s.rows)})
	}
}

// finish computes the percentiles of the last row.
func (s *series) finish() {
	row := &s.rows[len(s.rows)-1]
	row.RespP50, row.RespP99, row.RespMax = ms(s.resp.quantile(0.5)), ms(s.resp.quantile(0.99)), ms(s.resp.max)
	row.DoneP50, row.DoneP99 = ms(s.receipt.quantile(0.5)), ms(s.receipt.quantile(0.99))
	if s.resp.count > 0 {
		*s.resp = histogram{}
	}
	if s.receipt.count > 0 {
		*s.receipt = histogram{}
	}
}

// addResponse counts a submit_sm_resp in the current row. The matching submit_sm is counted in
// the row of its send time.
func (s *series) addResponse(now time.Duration, a *answer) {
	row := &s.rows[len(s.rows)-1]
	if a.status == smpp.StatusOK {
		row.Accepted++
	} else {
		row.Refused++
	}
	s.resp.add(now - a.at)
	if i := int((a.at + a.late) / time.Second); i < len(s.rows) {
		s.rows[i].Submitted++
	}
}

// addReceipt counts a message whose receipt has arrived.
func (s *series) addReceipt(delay time.Duration) {
	s.rows[len(s.rows)-1].Receipts++
	s.receipt.add(delay)
}

// result returns all rows. Call it once, at the end of the run.
func (s *series) result() []seriesRow {
	s.finish()
	return s.rows
}
