package store

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"math/rand/v2"
	"os"
	"reflect"
	"strings"
	"testing"
)

// allowedRanges lists the functions that are allowed to iterate over a map, and the reason for
// each.
func allowedRanges() map[string]string {
	return map[string]string{
		"wake":            "runs after the commit; the order of signals does not matter",
		"rebuild":         "runs at Open; each account's slice is copied separately",
		"OutboxAccounts":  "only reads, and sorts the result",
		"Nodes":           "only reads, and copies the map",
		"OrphansAnswered": "only reads, and sorts the result",
		"AllBinds":        "only reads, and sorts the result",
		"Figures":         "only reads, and computes a sum",
	}
}

// allowedImports lists the packages that the store may import. The store must not read the
// clock, so the function "forbidden" allows only parts of the time package.
func allowedImports() []string {
	return []string{
		"bytes", "cmp", "crypto/sha256", "encoding/binary", "errors", "fmt", "hash/crc32", "io", "iter", "log/slog", "math", "math/bits", "os",
		"path/filepath", "slices", "sort", "strconv", "strings", "sync", "sync/atomic", "syscall", "time", "go.etcd.io/bbolt", "go.etcd.io/bbolt/errors",
		"runtime/debug", "golang.org/x/sys/unix", // file_pages.go maps the file, and survives a read error
		"smppbridge/store/errcode", // constants
		"smppbridge/store/internal/multimap", "smppbridge/store/internal/prefetch", "smppbridge/store/internal/sharedlock",
	}
}

// Apply must give the same result on every node. So this test searches the package's source for
// clocks, randomness, floating point, goroutines and map iteration. Only the functions in
// allowedRanges may iterate over a map.
func TestApplyIsAFunctionOfStateAndCommand(t *testing.T) {
	fset := token.NewFileSet()
	entries, err := os.ReadDir(".")
	if err != nil {
		t.Fatal(err)
	}
	var files []*ast.File
	for _, e := range entries {
		if name := e.Name(); strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
			f, err := parser.ParseFile(fset, name, nil, 0)
			if err != nil {
				t.Fatal(err)
			}
			files = append(files, f)
		}
	}
	info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Uses: map[*ast.Ident]types.Object{}}
	// The test needs only this package's own types. To save time, it does not load the imports,
	// and it ignores the resulting type errors.
	conf := types.Config{Importer: emptyImporter{}, Error: func(error) {}}
	if _, err := conf.Check("store", fset, files, info); err == nil {
		t.Fatal("the type check succeeded without imports, want errors")
	}
	imports := map[string]bool{}
	for _, path := range allowedImports() {
		imports[path] = true
	}
	used := map[string]bool{}
	for _, f := range files {
		for _, spec := range f.Imports {
			if path := strings.Trim(spec.Path.Value, `"`); !imports[path] {
				t.Errorf("%s: the import %s is not in allowedImports", fset.Position(spec.Pos()), path)
			}
		}
		for _, decl := range f.Decls {
			name := ""
			if fn, ok := decl.(*ast.FuncDecl); ok {
				name = fn.Name.Name
			}
			ast.Inspect(decl, func(n ast.Node) bool {
				if what := forbidden(n, info); what == "range over a map" && allowedRanges()[name] != "" {
					used[name] = true
				} else if what != "" {
					t.Errorf("%s: %s in %s", fset.Position(n.Pos()), what, name)
				}
				return true
			})
		}
	}
	for name := range allowedRanges() {
		if !used[name] {
			t.Errorf("%s does not iterate over a map; remove it from allowedRanges", name)
		}
	}
}

// forbidden describes the nondeterministic construct at n, or returns "".
func forbidden(n ast.Node, info *types.Info) string {
	switch n := n.(type) {
	case *ast.RangeStmt:
		over := info.Types[n.X].Type
		if over == nil || over == types.Typ[types.Invalid] {
			return "range over another package's type"
		}
		if _, ok := over.Underlying().(*types.Map); ok {
			return "range over a map"
		}
	case *ast.GoStmt:
		return "a goroutine"
	case *ast.SelectorExpr:
		x, ok := n.X.(*ast.Ident)
		if !ok {
			return ""
		}
		pkg, ok := info.Uses[x].(*types.PkgName)
		if !ok || pkg.Imported().Path() != "time" {
			return ""
		}
		switch n.Sel.Name {
		case "Duration", "Parse", "Second", "Time", "UnixMilli":
			return ""
		}
		return "time." + n.Sel.Name
	case ast.Expr:
		if tv, ok := info.Types[n]; ok && tv.Value == nil && tv.IsValue() {
			if b, ok := tv.Type.Underlying().(*types.Basic); ok && b.Info()&(types.IsFloat|types.IsComplex) != 0 {
				return "floating point"
			}
		}
	}
	return ""
}

// An emptyImporter imports every package as an empty package.
type emptyImporter struct{}

func (emptyImporter) Import(path string) (*types.Package, error) {
	name := path[strings.LastIndexByte(path, '/')+1:]
	p := types.NewPackage(path, name)
	p.MarkComplete()
	return p, nil
}

// TestBatchingDoesNotChangeResults applies the same random commands to three stores. The first
// store gets one command at a time, and the other two get batches. The third store also
// restarts after each batch. All three must produce the same results and the same stored data.
func TestBatchingDoesNotChangeResults(t *testing.T) {
	rounds := 30
	if testing.Short() {
		rounds = 5
	}
	for seed := range uint64(rounds) {
		rnd := rand.New(rand.NewPCG(seed, 77))
		single := newHarness(t)
		d := &driver{h: single, rnd: rnd, inc: 1}
		var entries []Entry
		var want []Result
		for range 250 {
			c := d.next()
			single.index++
			e := Entry{Index: single.index, Term: 1, Command: Encode(single.now, c)}
			if rnd.IntN(20) == 0 {
				e.Configuration = fmt.Append(nil, "conf", e.Index)
			}
			results, err := single.Apply([]Entry{e})
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			entries, want = append(entries, e), append(want, results[0])
		}
		for _, restart := range []bool{false, true} {
			other := newHarness(t)
			var got []Result
			for at := 0; at < len(entries); {
				n := min(1+rnd.IntN(40), len(entries)-at)
				// Apply up to two entries a second time, as Raft may do after a crash.
				again := min(rnd.IntN(3), at)
				results, err := other.Apply(entries[at-again : at+n])
				if err != nil {
					t.Fatalf("seed %d: %v", seed, err)
				}
				got = append(got, results[again:]...)
				at += n
				if restart {
					other.restart()
				}
			}
			if !reflect.DeepEqual(got, want) {
				t.Errorf("seed %d, restart %t: the results differ", seed, restart)
			}
			if other.sum() != single.sum() {
				t.Errorf("seed %d, restart %t: the files differ", seed, restart)
			}
			if got, want := other.Figures(), single.Figures(); !sameFigures(got, want) {
				t.Errorf("seed %d, restart %t: figures\n got %+v\nwant %+v", seed, restart, got, want)
			}
		}
	}
}

// sameFigures compares all fields except FileSize, which depends on batching.
func sameFigures(a, b Figures) bool {
	a.FileSize, b.FileSize = 0, 0
	return a == b
}
