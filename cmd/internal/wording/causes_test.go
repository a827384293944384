package wording

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"strings"
	"testing"
)

// causeCalls has the position of the cause among the arguments of each function that takes one, and the
// position of the sentence's first argument. That position is 0 if the function supplies the arguments.
var causeCalls = map[string]struct{ cause, args int }{
	"wording.Refuse": {1, 2}, "badRequest": {0, 1}, "policychange.Refuse": {2, 3}, "Refuse": {2, 3},
	"adminapi.WithCause": {1, 3}, "WithCause": {1, 3}, "withStatus": {1, 3}, "journal.BadQuery": {0, 0}, "BadQuery": {0, 0},
	"conflictWith": {0, 0}, "refuseSuccessor": {1, 0}, "c.RefuseLimited": {0, 0},
}

// joinedCause matches the causes that end with a state of Alibaba Cloud's review.
var joinedCause = regexp.MustCompile(`^template_(pending|rejected|withdrawn)$`)

func TestEachCauseHasItsWords(t *testing.T) {
	t.Parallel()
	positions := token.NewFileSet()
	files := parseFiles(t, positions, sourcesBelow(t, "cmd/smppbridged/internal", "cmd/internal/adminapi", "bridge/journal"))
	constants := constantsOf(files)
	words := readWords()
	literals := map[string]bool{}
	var checked int
	check := func(cause ast.Expr, args int) {
		if name, ok := cause.(*ast.SelectorExpr); ok && types.ExprString(name.X) == "adminapi" {
			cause = name.Sel
		}
		switch cause := cause.(type) {
		case *ast.BasicLit:
		case *ast.Ident:
			if !strings.HasPrefix(cause.Name, "Cause") {
				return // The caller is checked.
			}
		default:
			return
		}
		checked++
		key := "api_error." + valueOf(cause, constants)
		pair := words[key]
		place := positions.Position(cause.Pos())
		if pair[0] == "" || pair[1] == "" {
			t.Errorf("%s: add %s in both languages to cmd/internal/wording/words/api_errors.yaml", place, key)
		}
		for _, hole := range placeholder.FindAllString(pair[0], -1) {
			if number := int(hole[1] - '0'); args >= 0 && number > max(args, 1) {
				t.Errorf("%s: %s has %s, but gets %d arguments", place, key, hole, args)
			}
		}
	}
	for _, file := range files {
		for n := range ast.Preorder(file) {
			switch n := n.(type) {
			case *ast.BasicLit:
				literals[valueOf(n, nil)] = true
			case *ast.ValueSpec:
				if n.Names[0].Name == "knownErrors" {
					for _, row := range n.Values[0].(*ast.CompositeLit).Elts {
						check(row.(*ast.CompositeLit).Elts[1], 0)
					}
				}
			case *ast.CallExpr:
				at, takesCause := causeCalls[types.ExprString(n.Fun)]
				switch {
				case takesCause && (at.args == 0 || n.Ellipsis.IsValid()):
					check(n.Args[at.cause], -1)
				case takesCause:
					check(n.Args[at.cause], len(n.Args)-at.args)
				}
			}
		}
	}
	if checked < 200 {
		t.Errorf("found only %d refusals; update causeCalls", checked)
	}
	for key := range words {
		cause, isCause := strings.CutPrefix(strings.TrimSuffix(key, ".console"), "api_error.")
		if isCause && !literals[cause] && !joinedCause.MatchString(cause) {
			t.Errorf("no refusal has the cause of %s; remove that key", key)
		}
	}
}
