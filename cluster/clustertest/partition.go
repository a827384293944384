package clustertest

import (
	"context"
	"fmt"
	"time"

	"smppbridge/store"
)

// Cut cuts the links from each node in the first list to each node in the second. If the
// failure mode is Reset, connections break in both directions.
func (c *Cluster) Cut(how Loss, from, to []int) { c.net.set(how, from, to) }

// Isolate cuts all links to and from node i. If the failure mode is Drop, the node appears
// frozen to the other nodes.
func (c *Cluster) Isolate(i int, how Loss) {
	c.Cut(how, []int{i}, c.others(i))
	c.Cut(how, c.others(i), []int{i})
}

// Deafen drops all traffic to node i. Its outgoing traffic still arrives.
func (c *Cluster) Deafen(i int) { c.Cut(Drop, c.others(i), []int{i}) }

// Mute drops all traffic from node i. Its incoming traffic still arrives.
func (c *Cluster) Mute(i int) { c.Cut(Drop, []int{i}, c.others(i)) }

// Heal restores all links and removes all delays.
func (c *Cluster) Heal() {
	c.net.change(func() {
		clear(c.net.losses)
		c.net.delay, c.net.stalls, c.net.stall = 0, 0, 0
	})
}

// Lag adds the delay d to every read on connections between nodes. To simulate packet loss, a
// read also waits for the duration "stall" with the probability "chance". One read returns at
// most about 64 KiB, so Lag also limits throughput.
func (c *Cluster) Lag(d time.Duration, chance float64, stall time.Duration) {
	c.net.change(func() { c.net.delay, c.net.stalls, c.net.stall = d, chance, stall })
}

func (c *Cluster) others(i int) []int {
	var others []int
	for j := range c.nodes {
		if j != i {
			others = append(others, j)
		}
	}
	return others
}

// ProposeOn proposes cmd on node i, and retries until the proposal succeeds.
func (c *Cluster) ProposeOn(i int, cmd store.Command) store.Result {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	for {
		res, err := c.Node(i).Propose(ctx, cmd)
		if err == nil {
			return res
		}
		if ctx.Err() != nil {
			c.t.Fatalf("propose on node %d: %v", i, err)
		}
	}
}

// LeaderOf waits until one of the given nodes leads and the rest follow it. It returns the
// leader.
func (c *Cluster) LeaderOf(nodes ...int) int {
	c.t.Helper()
	leader := -1
	c.Eventually(fmt.Sprintf("a leader of %v", nodes), func() bool {
		for _, i := range nodes {
			if c.Node(i).IsLeader() {
				leader = i
			}
		}
		for _, i := range nodes {
			if leader < 0 || c.Node(i).Ready() != nil || c.Node(i).LeaderID() != c.peers[leader].ID {
				return false
			}
		}
		return true
	})
	return leader
}
