// Package gather collects a list from all nodes of a cluster. It is for data that is not
// replicated, such as sessions. A long list is sent in pages, because an answer between nodes
// is limited to 1 MiB.
package gather

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	pageBytes   = 768 << 10       // a page is full when it exceeds this size
	pageTimeout = 3 * time.Second // timeout of the request for one page
)

// A Transport carries requests between nodes. *cluster.Node implements it.
type Transport interface {
	Ask(ctx context.Context, node, subject string, request []byte) ([]byte, error)
	Answer(subject string, h func(ctx context.Context, from string, request []byte) ([]byte, error))
}

// Nodes describes the cluster.
type Nodes struct {
	Transport
	Self    string
	Members func() []string // the ids of all nodes
}

// An Item is an element of a list. It is encoded as JSON.
type Item interface {
	// Key returns the string by which items are sorted. It must not be empty, and it must be
	// unique among the items of one node.
	Key() string
}

// An Unanswered value describes a node that did not return its items.
type Unanswered struct {
	Node  string `json:"node"`
	Error string `json:"error"`
}

// A List collects items of type T for queries of type Q.
type List[Q any, T Item] struct {
	nodes   Nodes
	subject string
	local   func(context.Context, Q) ([]T, error)
}

type request[Q any] struct {
	Query Q      `json:"query"`
	After string `json:"after"`
}

type page[T any] struct {
	Items []T    `json:"items"`
	Next  string `json:"next"` // empty on the last page
}

// NewList returns a List and registers its handler for requests from other nodes. The "local"
// function returns this node's items in any order.
func NewList[Q any, T Item](nodes Nodes, subject string, local func(context.Context, Q) ([]T, error)) *List[Q, T] {
	l := &List[Q, T]{nodes, subject, local}
	nodes.Answer(subject, l.answer)
	return l
}

// Collect queries all nodes in parallel. The first result holds their items, sorted by key. The
// second lists the nodes that did not return their items. Neither slice is nil.
func (l *List[Q, T]) Collect(ctx context.Context, q Q) ([]T, []Unanswered) {
	nodes := slices.Concat(l.nodes.Members(), []string{l.nodes.Self})
	slices.Sort(nodes)
	nodes = slices.Compact(nodes)
	lists, errs := make([][]T, len(nodes)), make([]error, len(nodes))
	var asking sync.WaitGroup
	for i, node := range nodes {
		asking.Go(func() { lists[i], errs[i] = l.ask(ctx, node, q) })
	}
	asking.Wait()
	unanswered := []Unanswered{}
	for i, err := range errs {
		if err != nil {
			unanswered = append(unanswered, Unanswered{nodes[i], err.Error()})
		}
	}
	return sortedAfter(slices.Concat(lists...), ""), unanswered
}

func (l *List[Q, T]) ask(ctx context.Context, node string, q Q) (items []T, err error) {
	if node == l.nodes.Self {
		return l.local(ctx, q)
	}
	for after := ""; ; {
		p, err := l.askPage(ctx, node, request[Q]{q, after})
		if err != nil {
			return nil, err
		}
		items = append(items, p.Items...)
		if p.Next <= after {
			return items, nil
		}
		after = p.Next
	}
}

func (l *List[Q, T]) askPage(ctx context.Context, node string, r request[Q]) (p page[T], err error) {
	ctx, cancel := context.WithTimeout(ctx, pageTimeout)
	defer cancel()
	encoded, err := json.Marshal(r)
	if err != nil {
		return p, err
	}
	answer, err := l.nodes.Ask(ctx, node, l.subject, encoded)
	if err != nil {
		return p, err
	}
	err = json.Unmarshal(answer, &p)
	return p, err
}

func (l *List[Q, T]) answer(ctx context.Context, _ string, encoded []byte) ([]byte, error) {
	var r request[Q]
	if err := json.Unmarshal(encoded, &r); err != nil {
		return nil, err
	}
	items, err := l.local(ctx, r.Query)
	if err != nil {
		return nil, err
	}
	var p page[json.RawMessage]
	size := 0
	for _, item := range sortedAfter(items, r.After) {
		b, err := json.Marshal(item)
		if err != nil {
			return nil, err
		}
		p.Items = append(p.Items, b)
		if size += len(b) + 1; size > pageBytes {
			p.Next = item.Key()
			break
		}
	}
	return json.Marshal(p)
}

// sortedAfter returns the items whose key is greater than the given key, sorted by key. It
// computes each key only once.
func sortedAfter[T Item](items []T, after string) []T {
	keys, order := make([]string, len(items)), make([]int, 0, len(items))
	for i, item := range items {
		if keys[i] = item.Key(); keys[i] > after {
			order = append(order, i)
		}
	}
	slices.SortFunc(order, func(a, b int) int { return strings.Compare(keys[a], keys[b]) })
	sorted := make([]T, len(order))
	for i, from := range order {
		sorted[i] = items[from]
	}
	return sorted
}
