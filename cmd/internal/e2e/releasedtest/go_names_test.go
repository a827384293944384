package releasedtest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"go/token"
	"go/types"
	"maps"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/gcexportdata"
	"golang.org/x/tools/go/packages"
	"golang.org/x/tools/go/types/typeutil"
)

func TestGoNames(t *testing.T) {
	list := releases(t)
	t.Parallel()
	tree := exportData(t, root)
	for i, old := range list {
		released := old.cached(t, "go-names", func() []byte {
			dir := t.TempDir()
			archive := filepath.Join(dir, "source.tar")
			output(t, git("archive", "--output", archive, old.commit))
			output(t, exec.Command("tar", "-x", "-f", archive, "-C", dir))
			return exportData(t, dir)
		})
		before, now := module(t, released), module(t, tree)
		changes := breakingChanges(before, now)
		if i == len(list)-1 { // The newest release has itself closed some structs of the earlier ones.
			changes = append(changes, closedStructs(before, now)...)
		}
		for _, change := range changes {
			t.Errorf("a Go name of %s is gone or changed: %s", old.commit, change)
		}
	}
}

// exportData returns the types of the public packages in a source tree.
func exportData(t *testing.T, dir string) []byte {
	t.Helper()
	list := exec.Command("go", "list", "./...")
	list.Dir = dir
	var public []string
	for path := range strings.FieldsSeq(output(t, list)) {
		if !strings.HasPrefix(path, "smppbridge/cmd/") && !strings.Contains(path+"/", "/internal/") {
			public = append(public, path)
		}
	}
	loaded, err := packages.Load(&packages.Config{Dir: dir, Mode: packages.NeedName | packages.NeedTypes}, public...)
	must(t, err)
	byPath := map[string][]byte{}
	for _, p := range loaded {
		if len(p.Errors) > 0 {
			t.Fatal(p.Errors[0])
		}
		var data bytes.Buffer
		must(t, gcexportdata.Write(&data, p.Fset, p.Types))
		byPath[p.PkgPath] = data.Bytes()
	}
	data, err := json.Marshal(byPath)
	must(t, err)
	return data
}

// module reads a result of exportData.
func module(t *testing.T, data []byte) *apidiff.Module {
	t.Helper()
	var byPath map[string][]byte
	must(t, json.Unmarshal(data, &byPath))
	m := &apidiff.Module{Path: "smppbridge"}
	files, imports := token.NewFileSet(), map[string]*types.Package{}
	for _, path := range slices.Sorted(maps.Keys(byPath)) {
		p, err := gcexportdata.Read(bytes.NewReader(byPath[path]), files, imports, path)
		must(t, err)
		m.Packages = append(m.Packages, p)
	}
	return m
}

var (
	qualifier  = regexp.MustCompile(`smppbridge/[a-z/]*\.`)
	identifier = regexp.MustCompile(`\w+`)
	typeChange = regexp.MustCompile(`: changed from (.*) to (.*)`)
)

// breakingChanges returns apidiff's incompatible changes, without the next cluster version. apidiff
// also reports a type that has moved to another package and left an alias. Programs still compile
// if that type has kept its fields and methods.
func breakingChanges(old, now *apidiff.Module) (changes []string) {
	moved := movedTypes(old, now)
	newNames := map[string]string{}
	for from, to := range moved {
		newNames[from.Obj().Name()] = to.Obj().Name()
	}
	plain := func(text string) string {
		return identifier.ReplaceAllStringFunc(qualifier.ReplaceAllString(text, ""), func(name string) string { return cmp.Or(newNames[name], name) })
	}
	for _, change := range apidiff.ModuleChanges(old, now).Changes {
		m := typeChange.FindStringSubmatch(change.Message)
		onlyMoved := m != nil && plain(m[1]) == plain(m[2])
		if !change.Compatible && !onlyMoved && !strings.HasPrefix(change.Message, "./store.Version: value changed") {
			changes = append(changes, change.Message)
		}
	}
	for from, to := range moved {
		kept := members(to)
		for name, kind := range members(from) {
			if plain(kept[name]) != plain(kind) {
				changes = append(changes, from.String()+"."+name)
			}
		}
	}
	return changes
}

// closedStructs names the structs that had only exported fields, and now have an unexported one.
// apidiff allows that, but other packages can no longer convert such a struct or list all its
// values, and two values that look equal can differ.
func closedStructs(old, now *apidiff.Module) (changes []string) {
	before := structsOf(old)
	for name, s := range structsOf(now) {
		if before[name] != nil && !hasUnexportedField(before[name]) && hasUnexportedField(s) {
			changes = append(changes, name+": has gained an unexported field")
		}
	}
	return changes
}

func structsOf(m *apidiff.Module) map[string]*types.Struct {
	structs := map[string]*types.Struct{}
	for _, p := range m.Packages {
		for _, name := range p.Scope().Names() {
			declared, isType := p.Scope().Lookup(name).(*types.TypeName)
			if !isType || !declared.Exported() {
				continue
			}
			if s, ok := declared.Type().Underlying().(*types.Struct); ok {
				structs[p.Path()+"."+name] = s
			}
		}
	}
	return structs
}

func hasUnexportedField(s *types.Struct) bool {
	return slices.ContainsFunc(slices.Collect(s.Fields()), func(f *types.Var) bool { return !f.Exported() })
}

// movedTypes maps old types to the types of other packages that their names are now aliases of.
func movedTypes(old, now *apidiff.Module) map[*types.Named]*types.Named {
	scopes := map[string]*types.Scope{}
	for _, p := range now.Packages {
		scopes[p.Path()] = p.Scope()
	}
	moved := map[*types.Named]*types.Named{}
	for _, p := range old.Packages {
		for _, name := range p.Scope().Names() {
			from, _ := p.Scope().Lookup(name).Type().(*types.Named)
			if from == nil || from.Obj().Name() != name || scopes[p.Path()] == nil {
				continue
			}
			if alias, _ := scopes[p.Path()].Lookup(name).(*types.TypeName); alias != nil {
				if to, _ := types.Unalias(alias.Type()).(*types.Named); to != nil && to.Obj().Pkg() != alias.Pkg() {
					moved[from] = to
				}
			}
		}
	}
	return moved
}

// members returns the types of the exported fields and methods.
func members(t *types.Named) map[string]string {
	all := map[string]string{}
	if s, ok := t.Underlying().(*types.Struct); ok {
		for field := range s.Fields() {
			all[field.Name()] = field.Type().String()
		}
	}
	for _, method := range typeutil.IntuitiveMethodSet(t, nil) {
		signature := method.Obj().(*types.Func).Signature()
		for _, list := range []*types.Tuple{signature.Params(), signature.Results()} {
			all[method.Obj().Name()] += ";"
			for v := range list.Variables() {
				all[method.Obj().Name()] += " " + v.Type().String()
			}
		}
	}
	maps.DeleteFunc(all, func(name, _ string) bool { return !token.IsExported(name) })
	return all
}
