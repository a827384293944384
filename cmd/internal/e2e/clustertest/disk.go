//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"smppbridge/bridge/state"
)

// diskSize is the size of a node's sparse disk image.
const diskSize = 2 << 30

// A disk is an ext4 image, mounted through a loop device. It can be frozen, and can simulate a power loss.
type disk struct {
	image, dir string
}

// newDisk makes and mounts a disk.
func newDisk(ctx context.Context, image, dir string) (*disk, error) {
	d := &disk{image: image, dir: dir}
	f, err := os.Create(image)
	if err != nil {
		return nil, err
	}
	err = f.Truncate(diskSize)
	if err = errors.Join(err, f.Close(), os.MkdirAll(dir, 0o700)); err != nil {
		return nil, err
	}
	if err := tool(ctx, "mkfs.ext4", "-q", "-F", "-m", "0", image); err != nil {
		return nil, err
	}
	return d, d.mount(ctx)
}

func (d *disk) mount(ctx context.Context) error {
	return tool(ctx, "mount", "-o", "loop", d.image, d.dir)
}

// tool runs a system program.
func tool(ctx context.Context, name string, args ...string) error {
	path, err := exec.LookPath(name)
	if err != nil {
		if path, err = exec.LookPath(filepath.Join("/usr/sbin", name)); err != nil {
			return fmt.Errorf("%w: %w", errUnsupportedHost, err)
		}
	}
	out, err := exec.CommandContext(ctx, path, args...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("%w: %s: %w: %s", errUnsupportedHost, name, err, strings.TrimSpace(string(out)))
	}
	return nil
}

// ext4Shutdown is the ioctl EXT4_IOC_SHUTDOWN, which stops a file system at once. With the flag
// noLogFlush, ext4 discards the unflushed part of its journal.
const (
	ext4Shutdown = 0x8004587d
	noLogFlush   = 2
)

// powerOff simulates a power loss. Unsynced writes are lost, and all further operations fail.
func (d *disk) powerOff() error {
	f, err := os.Open(d.dir)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	if err := unix.IoctlSetPointerInt(int(f.Fd()), ext4Shutdown, noLogFlush); err != nil {
		return fmt.Errorf("%w: EXT4_IOC_SHUTDOWN: %w", errUnsupportedHost, err)
	}
	return nil
}

// powerOn remounts the disk, as after a reboot. The disk must not be in use.
func (d *disk) powerOn(ctx context.Context) error {
	if err := d.unmount(ctx); err != nil {
		return err
	}
	return d.mount(ctx)
}

// These are the ioctls FIFREEZE and FITHAW, which backup agents use.
const (
	freezeFS = 0xc0045877
	thawFS   = 0xc0045878
)

// freeze blocks all writes until thaw is called.
func (d *disk) freeze() (thaw func() error, err error) {
	if err := d.checkMounted(); err != nil {
		return nil, err
	}
	f, err := os.Open(d.dir)
	if err != nil {
		return nil, err
	}
	if err := unix.IoctlSetInt(int(f.Fd()), freezeFS, 0); err != nil {
		return nil, errors.Join(fmt.Errorf("%w: FIFREEZE: %w", errUnsupportedHost, err), f.Close())
	}
	return func() error { return errors.Join(unix.IoctlSetInt(int(f.Fd()), thawFS, 0), f.Close()) }, nil
}

// checkMounted keeps freeze from stopping the host's own file system.
func (d *disk) checkMounted() error {
	var own, parent unix.Stat_t
	if err := errors.Join(unix.Stat(d.dir, &own), unix.Stat(filepath.Dir(d.dir), &parent)); err != nil {
		return err
	}
	if own.Dev == parent.Dev {
		return fmt.Errorf("%s is not mounted", d.dir)
	}
	return nil
}

// checkPower verifies that powerOff keeps synced files and drops unsynced files. The power loss
// tests depend on this behaviour.
func checkPower(ctx context.Context, dir string) error {
	d, err := newDisk(ctx, filepath.Join(dir, "check.img"), filepath.Join(dir, "check"))
	if err != nil {
		return err
	}
	synced, loose := filepath.Join(d.dir, "synced"), filepath.Join(d.dir, "loose")
	f, err := os.Create(synced)
	if err == nil {
		err = errors.Join(f.Sync(), f.Close(), os.WriteFile(loose, []byte("not synced"), 0o600))
	}
	err = errors.Join(err, d.powerOff(), d.powerOn(ctx))
	if _, kept := os.Stat(synced); err == nil && kept != nil {
		err = fmt.Errorf("%w: a simulated power loss dropped a synced file", errUnsupportedHost)
	}
	if _, kept := os.Stat(loose); err == nil && kept == nil {
		err = fmt.Errorf("%w: a simulated power loss kept an unsynced file", errUnsupportedHost)
	}
	return errors.Join(err, d.unmount(ctx), os.Remove(d.image))
}

// unmount unmounts the disk, and retries while the disk is busy. The kernel may still be
// closing the files of a process that has just exited.
func (d *disk) unmount(ctx context.Context) error {
	deadline := time.Now().Add(defaultTimeout)
	for {
		err := unix.Unmount(d.dir, 0)
		if err == nil || errors.Is(err, unix.EINVAL) { // EINVAL means that the disk is not mounted
			return nil
		}
		if !errors.Is(err, unix.EBUSY) || time.Now().After(deadline) {
			return fmt.Errorf("unmount: %w", err)
		}
		if err := pause(ctx, 20*time.Millisecond); err != nil {
			return err
		}
	}
}

// fillerName is the file that fills the disk.
const fillerName = "filler"

// fill allocates all free space.
func (d *disk) fill() error {
	f, err := os.Create(filepath.Join(d.dir, fillerName))
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	at := int64(0)
	for step := int64(1 << 30); step >= 1<<12; { // the smallest step is one 4 KiB block
		switch err := unix.Fallocate(int(f.Fd()), 0, at, step); {
		case err == nil:
			at += step
		case errors.Is(err, unix.ENOSPC):
			step /= 2
		case !errors.Is(err, unix.EINTR):
			return fmt.Errorf("fill the disk: %w", err)
		}
	}
	return nil
}

// free releases the space that disk.fill allocated.
func (d *disk) free() error { return os.Remove(filepath.Join(d.dir, fillerName)) }

// pause sleeps for d, or returns ctx's error.
func pause(ctx context.Context, d time.Duration) error {
	state.Sleep(ctx, d)
	return ctx.Err()
}
