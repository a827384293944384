// Package nodetest has the tests of whole nodes, and their harness. The tests of the commands in
// package main use the harness's exported names.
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
