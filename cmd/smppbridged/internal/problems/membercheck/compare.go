package membercheck

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"strconv"
)

// settings returns the settings that all members should share, by the value of the label "setting".
// An empty value is not compared: a node without a callback listener has no secret.
func (m *Monitor) settings(hashKey string) map[string]string {
	secret := ""
	if m.CallbackSecret != "" {
		mac := hmac.New(sha256.New, []byte(hashKey))
		mac.Write([]byte(m.CallbackSecret))
		secret = hex.EncodeToString(mac.Sum(nil))
	}
	return map[string]string{
		"callback_secret": secret,
		"smpp_tls":        strconv.FormatBool(m.Config.SMPP.TLS.Listen != ""),
		"cmpp":            strconv.FormatBool(m.Config.CMPP.Listen != ""),
		"api":             strconv.FormatBool(m.Config.API.Listen != ""),
	}
}

// compare finds the settings in which this node is the odd one.
func (m *Monitor) compare(ctx context.Context) {
	req := Request{HashKey: rand.Text()}
	own, others := m.settings(req.HashKey), m.others()
	byMember := map[string]map[string]string{m.Cluster.ID(): own}
	for i, report := range m.askAll(ctx, others, req) {
		if report != nil {
			byMember[others[i].ID] = report.Settings
		}
	}
	members, odd := m.Cluster.Members(), map[string]float64{}
	for name, value := range own {
		var values []string
		for _, member := range members {
			values = append(values, byMember[member.ID][name])
		}
		if value != "" && value != usual(values) {
			odd[name] = 1
		}
	}
	m.publishDifferences(odd)
}

// usual returns the most frequent value that is not empty. In a tie the first one wins, which is
// the value of the oldest member.
func usual(values []string) (winner string) {
	counts := map[string]int{}
	for _, v := range values {
		if v != "" {
			counts[v]++
		}
	}
	for _, v := range values {
		if counts[v] > counts[winner] {
			winner = v
		}
	}
	return winner
}

func (m *Monitor) publishDifferences(odd map[string]float64) {
	for name := range m.settings("") {
		m.differs.WithLabelValues(name).Set(odd[name])
	}
}
