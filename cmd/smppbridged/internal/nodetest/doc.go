// Package nodetest is the harness for tests of whole nodes. The tests are in its subfolders, by
// subject, so that no package comes near the time limit of "go test". They import the harness with
// a dot. A helper belongs here only if several packages need it. The tests of the commands in
// package main also use the harness.
//
// A test runs in fake time, on a network in memory, so the machine's speed decides nothing:
//
//	InFakeTime(t, func(t *testing.T) {
//		c := StartSystem(t).Bind("test", smpp.Transceiver)
//		Want(t, "state", c.Receipt(c.MustSubmit(Phone, "hello")).State, smpp.StateDelivered)
//	})
//
// Such a test opens its sockets with the functions of network.go. If it hangs, a goroutine waits for
// a real socket or a mutex: the stack dump shows it in the bubble, without the word "durable".
//
// A test needs real time for a process, a signal, the profiler, or the kernel's handling of a
// socket. The clients of message queues, of STS and of OpenTelemetry also use real sockets. These
// tests run with LONG=1, and must bear an election at any time.
package nodetest
