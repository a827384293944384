package gather

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
)

type word string

func (w word) Key() string { return string(w) }

// A network is a fake Transport. Like cluster.Node, it limits an answer to 1 MiB. The node
// named "frozen" never answers.
type network struct {
	handle func(context.Context, string, []byte) ([]byte, error)
}

func (n *network) Answer(_ string, h func(context.Context, string, []byte) ([]byte, error)) {
	n.handle = h
}

func (n *network) Ask(ctx context.Context, node, _ string, request []byte) ([]byte, error) {
	if node == "frozen" {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	answer, err := n.handle(ctx, "", request)
	if len(answer) > 1<<20 {
		return nil, errors.New("answer is too large")
	}
	return answer, err
}

func TestLongListsArriveWholeAndSilentNodesAreNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes := Nodes{new(network), "a", func() []string { return []string{"frozen", "a", "b"} }}
		list := NewList(nodes, "words", func(_ context.Context, n int) (words []word, _ error) {
			for i := range n {
				words = append(words, word(fmt.Sprintf("%0500d", n-i)))
			}
			return words, nil
		})
		words, unanswered := list.Collect(t.Context(), 5000)
		if len(words) != 10000 || !slices.IsSorted(words) {
			t.Errorf("got %d words, sorted = %v; want 10000 sorted words", len(words), slices.IsSorted(words))
		}
		if len(unanswered) != 1 || unanswered[0].Node != "frozen" {
			t.Errorf("unanswered = %v, want only the node \"frozen\"", unanswered)
		}
	})
}
