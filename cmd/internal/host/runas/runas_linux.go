package runas

import (
	"os"
	"runtime"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Try calls f with the user's rights, so that the kernel decides as it would for that user, ACLs
// included. Goroutines that f starts do not have these rights. Only root can try another user.
func (u User) Try(f func()) error {
	if u.ID == os.Geteuid() {
		f()
		return nil
	}
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // It stays locked, so that Go never uses the thread again.
		err := u.takeThread()
		if err == nil {
			f()
		}
		done <- err
	}()
	return <-done
}

// takeThread uses raw system calls, because those of package syscall change all threads.
func (u User) takeThread() error {
	if err := unix.Setgroups(u.Groups); err != nil {
		return os.NewSyscallError("setgroups", err)
	}
	if _, _, errno := unix.RawSyscall(unix.SYS_SETGID, uintptr(u.Group), 0, 0); errno != 0 {
		return os.NewSyscallError("setgid", errno)
	}
	if _, _, errno := unix.RawSyscall(unix.SYS_SETUID, uintptr(u.ID), 0, 0); errno != 0 {
		return os.NewSyscallError("setuid", errno)
	}
	return nil
}

// OwnNewFiles makes the user the owner of each file that this process creates from now on. Unlike
// a chown at the end, that also holds after a crash. The process can still read all files, but writes
// only where the user may write. So the user gains nothing by planting a link.
//
// In a container, root usually lacks CAP_DAC_READ_SEARCH. It then keeps its access to all files,
// because it could otherwise not read its own secrets and backups.
//
// It fails without root's capabilities, and in a program that uses cgo.
func (u User) OwnNewFiles() error {
	header := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
	var caps [2]unix.CapUserData
	if err := unix.Capget(&header, &caps[0]); err != nil {
		return os.NewSyscallError("capget", err)
	}
	const (
		changeIDs = 1<<unix.CAP_SETUID | 1<<unix.CAP_SETGID
		readAll   = 1 << unix.CAP_DAC_READ_SEARCH
		accessAll = 1<<unix.CAP_DAC_OVERRIDE | 1<<unix.CAP_FOWNER
	)
	kept := uint32(readAll)
	if caps[0].Effective&readAll == 0 {
		kept = accessAll
	}
	// setfsuid(2) reports no error, so check beforehand.
	if needed := changeIDs | kept; caps[0].Effective&needed != needed {
		return os.ErrPermission
	}
	if _, _, errno := syscall.AllThreadsSyscall(unix.SYS_SETFSGID, uintptr(u.Group), 0, 0); errno != 0 {
		return os.NewSyscallError("setfsgid", errno)
	}
	if _, _, errno := syscall.AllThreadsSyscall(unix.SYS_SETFSUID, uintptr(u.ID), 0, 0); errno != 0 {
		return os.NewSyscallError("setfsuid", errno)
	}
	// Root's groups would give write access too. A user namespace can forbid this call.
	_ = syscall.Setgroups(u.Groups)
	// The kernel has now turned off the capabilities for files; see capabilities(7).
	if err := unix.Capget(&header, &caps[0]); err != nil {
		return os.NewSyscallError("capget", err)
	}
	caps[0].Effective |= kept
	_, _, errno := syscall.AllThreadsSyscall(unix.SYS_CAPSET, uintptr(unsafe.Pointer(&header)), uintptr(unsafe.Pointer(&caps[0])), 0)
	if errno != 0 {
		return os.NewSyscallError("capset", errno)
	}
	return nil
}
