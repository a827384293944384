//go:build linux

package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"syscall"

	"golang.org/x/sys/unix"
)

// insideEnv names an environment variable that is set inside the sandbox.
const insideEnv = "SMPPBRIDGE_CLUSTERTEST_INSIDE"

// enter reruns the program in new network, mount and PID namespaces, and returns the exit code.
// When the new process ends, the kernel removes all devices, mounts and processes in those
// namespaces.
func enter() (int, error) {
	// Linux sends Pdeathsig to the child when the parent thread exits. Locking the thread keeps
	// it alive.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	cmd := exec.Command("/proc/self/exe", os.Args[1:]...)
	cmd.Env = append(os.Environ(), insideEnv+"=1")
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: syscall.CLONE_NEWNET | syscall.CLONE_NEWNS | syscall.CLONE_NEWPID,
		Pdeathsig:  syscall.SIGKILL,
		// A separate process group keeps the child from getting Ctrl-C twice: from the terminal
		// and from the goroutine below.
		Setpgid: true,
	}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	defer signal.Stop(signals)
	if err := cmd.Start(); err != nil {
		return 0, fmt.Errorf("%w: create namespaces: %w", errUnsupportedHost, err)
	}
	done := make(chan struct{})
	defer close(done)
	go func() { // the goroutine ends when this function returns
		for {
			select {
			case s := <-signals:
				_ = cmd.Process.Signal(s) // the child may have exited already
			case <-done:
				return
			}
		}
	}()
	err := cmd.Wait()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		return max(exit.ExitCode(), 1), nil
	}
	return 0, err
}

// setUpSandbox runs inside the sandbox. It makes the mounts private, mounts /proc and brings up the
// loopback device.
func setUpSandbox() error {
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return fmt.Errorf("%w: make mounts private: %w", errUnsupportedHost, err)
	}
	if err := unix.Mount("proc", "/proc", "proc", 0, ""); err != nil {
		return fmt.Errorf("%w: mount /proc: %w", errUnsupportedHost, err)
	}
	return loopbackUp()
}
