package sitetest

import "time"

const (
	keptWaiting  = "bridge_kept_texts" + account
	keptUntried  = "bridge_kept_texts_untried" + account
	keptDeletion = "bridge_kept_texts_deletion_timestamp_seconds" + account
	keptLost     = "bridge_kept_texts_lost" + account + " tried=no"
	keptLastLoss = "bridge_kept_texts_loss_timestamp_seconds" + account + " tried=no"

	retention = 72 * time.Hour
)

// SetKept sets the number of kept messages that wait. Nobody has tried to resend them.
func (n *Node) SetKept(count int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.series[keptWaiting] = float64(count)
	n.series[keptUntried] = float64(count)
	n.series[keptDeletion] = 0
	if count > 0 {
		n.series[keptDeletion] = float64(time.Now().Add(retention).Unix())
	}
}

// LoseKept counts kept messages that have expired. Unlike a real node, the model still counts them after a day.
func (n *Node) LoseKept(count int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.series[keptLost] += float64(count)
	n.series[keptLastLoss] = float64(time.Now().Unix())
}
