package cluster

import (
	"context"
	"encoding/binary"
)

// A ReportedStatus holds the fields of a nodeStatus that tests can change.
type ReportedStatus struct {
	Applied uint64
	Version uint64
	Clock   int64
	Full    bool
}

// AnswerStatus lets the given function modify each status report that n sends.
func (n *Node) AnswerStatus(change func(p *ReportedStatus)) {
	n.Answer(subjectStatus, func(ctx context.Context, from string, request []byte) ([]byte, error) {
		b, err := n.answerStatus(ctx, from, request)
		if err != nil {
			return nil, err
		}
		p, err := decodeStatus(b)
		if err != nil {
			return nil, err
		}
		told := ReportedStatus{Applied: p.applied, Version: p.version, Clock: p.clock, Full: p.full}
		change(&told)
		p.applied, p.version, p.clock, p.full = told.Applied, told.Version, told.Clock, told.Full
		return p.encode(), nil
	})
}

// AnswerTerm makes n report a Raft term that is too high by the given amount.
func (n *Node) AnswerTerm(later uint64) {
	n.Answer(subjectTerm, func(context.Context, string, []byte) ([]byte, error) {
		return binary.BigEndian.AppendUint64(nil, n.raft.CurrentTerm()+later), nil
	})
}
