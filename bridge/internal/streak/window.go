package streak

// A window holds the failures among the latest attempts.
type window struct {
	attempts  int
	failed    []int // the positions of the failures
	successes int   // since the last failure
}

// add counts an attempt, and reports whether the newer half of the window has only successes.
func (w *window) add(failed bool, size int) (clean bool) {
	w.attempts++
	w.successes++
	if len(w.failed) > 0 && w.failed[0] <= w.attempts-size {
		w.failed = w.failed[1:]
	}
	if failed {
		w.failed, w.successes = append(w.failed, w.attempts), 0
	}
	return w.successes >= size/2
}

// runs counts the groups of consecutive failures.
func (w *window) runs() (n int) {
	for i, position := range w.failed {
		if i == 0 || position > w.failed[i-1]+1 {
			n++
		}
	}
	return n
}
