package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
	"text/template"
	"time"

	"smppbridge/cluster/testdata/lowport"
)

// A server is a running program that listens on a port.
type server struct {
	cmd    *exec.Cmd
	ended  chan struct{} // closed when the program has exited and err is set
	err    error
	ending sync.Once
}

// startServer starts a program and waits until it listens.
func startServer(ctx context.Context, cmd *exec.Cmd, port int) (*server, error) {
	s := &server{cmd: cmd, ended: make(chan struct{})}
	if err := s.cmd.Start(); err != nil {
		return nil, err
	}
	go func() {
		defer close(s.ended)
		s.err = s.cmd.Wait()
	}()
	up := false
	err := poll(ctx, func() bool {
		c, err := net.Dial("tcp", fmt.Sprintf("127.0.0.1:%d", port))
		if up = err == nil; up {
			c.Close()
		}
		select {
		case <-s.ended:
			return true
		default:
			return up
		}
	})
	if err == nil && up {
		return s, nil
	}
	return nil, fmt.Errorf("%s does not listen; see its log (--keep): %w", filepath.Base(cmd.Path), errors.Join(err, s.stop()))
}

// stop sends SIGTERM and waits for the program to exit.
func (s *server) stop() error {
	// The error is ignored, because the program may have exited already.
	s.ending.Do(func() { _ = s.cmd.Process.Signal(syscall.SIGTERM) })
	<-s.ended
	return s.err
}

// kill sends SIGKILL and waits for the program to exit.
func (s *server) kill() {
	_ = s.cmd.Process.Kill() // The program may have exited already.
	<-s.ended
}

// freeze sends SIGSTOP and waits until all threads have stopped. On a busy machine, they can
// otherwise still handle requests.
func (s *server) freeze() error {
	if err := s.cmd.Process.Signal(syscall.SIGSTOP); err != nil {
		return err
	}
	_, err := syscall.Wait4(s.cmd.Process.Pid, nil, syscall.WUNTRACED, nil)
	return err
}

// thaw lets a frozen program continue.
func (s *server) thaw() error { return s.cmd.Process.Signal(syscall.SIGCONT) }

// poll waits until the condition is true or ctx ends.
func poll(ctx context.Context, is func() bool) error {
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for !is() {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// get returns the body of a page. An HTTP status of 400 or more is an error.
func get(ctx context.Context, page string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, page, nil)
	if err != nil {
		return "", err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return "", redact(err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, 1<<20))
	if err == nil && resp.StatusCode >= http.StatusBadRequest {
		err = fmt.Errorf("HTTP status %d", resp.StatusCode)
	}
	return string(body), err
}

// redact removes the URL from an error, because the URL contains an SMS text.
func redact(err error) error {
	var u *url.Error
	if errors.As(err, &u) {
		return u.Err
	}
	return err
}

// freePorts finds free ports for programs that cannot listen on port 0.
func freePorts(ports ...*int) error {
	// The lock keeps a child process of another scene from inheriting a socket.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	for _, p := range ports {
		l, err := lowport.TryListen()
		if err != nil {
			return err
		}
		defer l.Close()
		*p = l.Addr().(*net.TCPAddr).Port
	}
	return nil
}

// render executes the named template from the directory clients/. It writes the result to a
// file in dir, and returns the file's path.
func render(name, dir string, values any) (path string, err error) {
	t, err := template.ParseFS(files, "clients/"+name)
	if err != nil {
		return "", err
	}
	path = filepath.Join(dir, name)
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return "", err
	}
	return path, errors.Join(t.Execute(f, values), f.Close())
}
