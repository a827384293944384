//go:build linux

package main

import (
	"context"
	"fmt"
	"net"
	"time"
)

// A cut selects the directions in which packets between a node and its peers are dropped.
type cut struct{ out, in bool }

func both() cut      { return cut{out: true, in: true} }
func sending() cut   { return cut{out: true} }
func receiving() cut { return cut{in: true} }

// apply drops packets between n and the other nodes. Node n can still reach the ESMEs and the
// SMS API. So the test notices if the isolated node sends duplicates.
func (c cut) apply(r *round, n *node) {
	for _, o := range without(r.cluster.nodes, n) {
		r.cluster.lab.fabric.set(n.ip, o.ip, condition{down: c.out})
		r.cluster.lab.fabric.set(o.ip, n.ip, condition{down: c.in})
	}
}

// partition disconnects a node from its peers for the duration d.
func partition(d time.Duration, c cut) func(context.Context, *round, *node) error {
	return func(ctx context.Context, r *round, n *node) error {
		r.beginFault(n)
		c.apply(r, n)
		err := pause(ctx, d)
		cut{}.apply(r, n)
		return err
	}
}

// The scenario "unplugged" disconnects a node completely. During the outage, the node's kernel
// keeps retransmitting API requests, so they can arrive late. The outage must therefore be
// shorter than the policy's resend_after. Otherwise another node could resend the same SMS.
func unplugged(ctx context.Context, r *round, n *node) error {
	r.beginFault(n)
	r.disturbances[len(r.disturbances)-1].unplugged = true
	set := func(down bool) {
		cut{out: down, in: down}.apply(r, n)
		atEdge(r, n, condition{down: down})
	}
	set(true)
	err := pause(ctx, 2*time.Second)
	set(false)
	return err
}

// atEdge applies the network condition c to n's links with the ESMEs and the SMS API.
func atEdge(r *round, n *node, c condition) {
	for _, ip := range []net.IP{esmeIP(), apiIP()} {
		r.cluster.lab.fabric.set(n.ip, ip, c)
		r.cluster.lab.fabric.set(ip, n.ip, c)
	}
}

// flapping repeatedly disconnects and reconnects a node. Some interruptions are shorter than an
// election, and some are longer.
func flapping(ctx context.Context, r *round, n *node) error {
	r.beginFault(r.cluster.nodes...)
	for range 8 {
		both().apply(r, n)
		if err := pause(ctx, time.Duration(100+r.random.IntN(900))*time.Millisecond); err != nil {
			return err
		}
		cut{}.apply(r, n)
		if err := pause(ctx, time.Duration(50+r.random.IntN(400))*time.Millisecond); err != nil {
			return err
		}
	}
	return nil
}

// The function "between" applies the network condition c to all links between nodes for the
// duration d.
func between(d time.Duration, c condition) func(context.Context, *round) error {
	return func(ctx context.Context, r *round) error {
		r.beginFault(r.cluster.nodes...)
		set := func(c condition) {
			for _, a := range r.cluster.nodes {
				for _, b := range without(r.cluster.nodes, a) {
					r.cluster.lab.fabric.set(a.ip, b.ip, c)
				}
			}
		}
		set(c)
		err := pause(ctx, d)
		set(condition{})
		return err
	}
}

// distant gives all links between nodes the round-trip time rtt, as between sites. It prints the
// median response time on the leader and on the followers.
func distant(rtt time.Duration) func(context.Context, *round) error {
	return onLeader(func(ctx context.Context, r *round, leader *node) error {
		if err := between(4*time.Second, condition{delay: rtt / 2})(ctx, r); err != nil {
			return err
		}
		fmt.Printf("      median submit_sm_resp: %v on the leader, %v on the followers\n",
			r.book.medianWait(r.faultStart, func(node int) bool { return node == leader.index }),
			r.book.medianWait(r.faultStart, func(node int) bool { return node != leader.index }))
		return nil
	})
}
