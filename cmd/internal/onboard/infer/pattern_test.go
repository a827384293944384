package infer

import (
	"strings"
	"testing"
)

func TestLongAlignmentsHaveABudget(t *testing.T) {
	al := aligner{spent: longBudget - 1}
	text := func(length int, end string) pattern {
		tokens, _ := tokenize(strings.Repeat("长", length) + end)
		return tokens
	}
	known := al.common(text(90, "甲"), text(90, "乙"))
	if al.common(text(90, "甲"), text(90, "乙")) != nil {
		t.Error("common() returned a new pattern for long clauses, want nil after longBudget is used up")
	}
	if al.common(known, text(90, "丙")) == nil || al.common(text(9, "甲"), text(9, "乙")) == nil {
		t.Error("common() = nil for a known pattern or for short clauses, want a pattern even after longBudget is used up")
	}
}
