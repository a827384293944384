package configs

import (
	"runtime"
	"sync"
	"weak"
)

// causes has the error behind each Fault.Msg of one check.
type causes map[string]error

// causesByList maps a weak.Pointer to the first Fault of each living list to its causes. The causes
// cannot be in the list: programs compare faults and convert them to their own structs, and they
// expect errors of exactly the type Faults.
var causesByList sync.Map

// keepBeside lets [Faults.Cause] find cs until the garbage collector frees fs. The list must not be empty.
func (cs causes) keepBeside(fs Faults) Faults {
	key := weak.Make(&fs[0])
	causesByList.Store(key, cs)
	runtime.AddCleanup(&fs[0], causesByList.Delete, any(key))
	return fs
}

// Cause returns fs[i].Msg as an error. If this package has returned the list, the error can be
// translated like a result of i18n.Errorf.
func (fs Faults) Cause(i int) error {
	found, _ := causesByList.Load(weak.Make(&fs[0]))
	if cs, _ := found.(causes); cs[fs[i].Msg] != nil {
		return cs[fs[i].Msg]
	}
	return term(fs[i].Msg)
}

// A term is a fixed part of a message. It can be translated like a result of i18n.Errorf.
type term string

func (t term) Error() string                       { return string(t) }
func (t term) Phrase() (format string, args []any) { return string(t), nil }

// onlyFault returns the error for a fault that concerns a whole file or directory.
func onlyFault(file string, cause error) error {
	c := newChecker(file)
	c.addAt(0, "", cause)
	return c.err()
}
