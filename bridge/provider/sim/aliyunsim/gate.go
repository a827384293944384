package aliyunsim

import "sync"

// A gate counts the API calls in progress, so that Server.Run can wait for them. The
// http.Server cannot do this, because it does not track hijacked connections.
type gate struct {
	stop  chan struct{} // closed by gate.shut, to cancel waiting calls
	empty chan struct{} // closed when the gate is shut and all calls have ended

	mu     sync.Mutex
	inside int  // guarded by mu
	isShut bool // guarded by mu
}

func (g *gate) enter() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.isShut {
		return false
	}
	g.inside++
	return true
}

func (g *gate) leave() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.inside--
	if g.isShut && g.inside == 0 {
		close(g.empty)
	}
}

func (g *gate) shut() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.isShut {
		return
	}
	g.isShut = true
	close(g.stop)
	if g.inside == 0 {
		close(g.empty)
	}
}
