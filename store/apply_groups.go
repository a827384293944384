package store

import (
	"encoding/binary"
	"fmt"
	"slices"

	bolt "go.etcd.io/bbolt"
)

// A groupList is the stored record of a group. A group consists of the accepted messages of one
// submit_multi. The record lists their internal ids (Number) in the order of the destinations,
// 8 bytes each. Deleted messages are removed from the list.
type groupList []byte

func (g groupList) at(i int) Number { return Number(binary.BigEndian.Uint64(g[8*i:])) }

func (g groupList) len() int { return len(g) / 8 }

func (g groupList) numbers() []Number {
	var numbers []Number
	for i := range g.len() {
		numbers = append(numbers, g.at(i))
	}
	return numbers
}

// A run collects the accepted messages of one submit_multi while an Accept command is applied.
type run struct{ members []Number }

// add records the result of one message. The first accepted message is called the head of the
// group. Refused messages and duplicates do not join the group.
func (g *run) add(it *AcceptItem) {
	switch {
	case it.Code == AcceptOK:
		g.members = append(g.members, it.Number)
	case it.Code == AcceptDuplicate && slices.Contains(g.members, it.Number): // a duplicate within the same submit_multi
		it.Number = g.members[0]
	}
}

// The end method stores the group, unless there are fewer than two members. It then resets g
// for the next submit_multi.
func (g *run) end(t *txn) {
	if len(g.members) > 1 {
		head := binary.BigEndian.AppendUint64(t.arena.empty(8), uint64(g.members[0]))
		list := t.arena.empty(8 * len(g.members))
		for _, n := range g.members {
			list = binary.BigEndian.AppendUint64(list, uint64(n))
			t.put(bktGroups, memberKey(n), head)
		}
		t.put(bktGroups, headKey(g.members[0]), list)
	}
	g.members = g.members[:0]
}

// head returns the first message of n's group, or n itself if n is not in a group. All messages
// of a group share the head's message_id.
func (t *txn) head(n Number) Number {
	v := t.get(bktGroups, memberKey(n))
	switch len(v) {
	case 0:
		return n
	case 8:
		return groupList(v).at(0)
	}
	t.fail(fmt.Errorf("group of message %s: %w", n, errCodec))
	return n
}

// leave removes a deleted message from its group. The other members keep the head's message_id,
// even if the head is deleted.
func (t *txn) leave(n Number) {
	head := t.get(bktGroups, memberKey(n))
	if len(head) != 8 {
		return
	}
	key := headKey(groupList(head).at(0))
	list := groupList(t.get(bktGroups, key))
	left := t.arena.empty(len(list))
	for _, other := range list.numbers() {
		if other != n {
			left = binary.BigEndian.AppendUint64(left, uint64(other))
		}
	}
	t.del(bktGroups, memberKey(n))
	if len(left) == 0 {
		t.del(bktGroups, key)
		return
	}
	t.put(bktGroups, key, left)
}

// Group returns the stored messages of a submit_multi, in the order of the destinations. The
// argument head must be the first accepted message. For any other number, Group returns nil. It
// also returns nil if only one message of the submit_multi was accepted.
func (s *Store) Group(head Number) (members []Number, err error) {
	err = s.read(func(tx *bolt.Tx) error {
		list := bktGroups.find(tx).Get(headKey(head))
		if len(list)%8 != 0 {
			return fmt.Errorf("group of message %s: %w", head, errCodec)
		}
		members = groupList(list).numbers()
		return nil
	})
	return members, err
}

// Head returns the message whose number is the message_id of n. That is n itself, unless n is a
// later destination of a submit_multi.
func Head(s *Store, n Number) (head Number, err error) {
	err = s.read(func(tx *bolt.Tx) error {
		head = n
		if v := bktGroups.find(tx).Get(memberKey(n)); len(v) == 8 {
			head = groupList(v).at(0)
		}
		return nil
	})
	return head, err
}
