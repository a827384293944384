package streak

import "slices"

// A window holds the failures among the latest attempts.
type window struct {
	attempts  int
	failed    []failure // oldest first
	successes int       // since the last failure
}

type failure struct {
	position int
	hash     Hash // 0 if the window counts repeats
}

// add counts an attempt, and reports whether the newer half of the window has only successes.
func (w *window) add(failed bool, hash Hash, size int) (clean bool) {
	if i := w.index(hash); failed && i >= 0 {
		// A repeat is no further attempt, so it pushes no other failure out of the window.
		w.failed = slices.Delete(w.failed, i, i+1)
	} else {
		w.attempts++
	}
	w.successes++
	for len(w.failed) > 0 && w.failed[0].position <= w.attempts-size {
		w.failed = w.failed[1:]
	}
	if failed {
		w.failed, w.successes = append(w.failed, failure{w.attempts, hash}), 0
	}
	return w.successes >= size/2
}

// index finds the failure with a hash, or returns -1.
func (w *window) index(hash Hash) int {
	if hash == 0 {
		return -1
	}
	return slices.IndexFunc(w.failed, func(f failure) bool { return f.hash == hash })
}

// runs counts the groups of consecutive failures.
func (w *window) runs() (n int) {
	for i, f := range w.failed {
		if i == 0 || f.position > w.failed[i-1].position+1 {
			n++
		}
	}
	return n
}
