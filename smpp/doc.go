// Package smpp implements the message-centre side of SMPP 3.4. It also accepts clients of
// versions 3.3 and 5.0. It provides framing, typed PDUs, sessions, text encodings,
// concatenation and receipt texts.
//
// The package has no accounts, storage or routes. A [Backend] authenticates binds and handles
// messages. The package example is a small message centre. Read the source in this order:
//
//	command.go, status.go   command_id and command_status values
//	pdu.go, bind.go, ...    decoding and encoding, one file per PDU
//	frame.go                reading PDUs from a byte stream
//	server.go, serve.go     listeners, connection limits, graceful shutdown
//	await_binds.go          waiting for binds in progress before a shutdown
//	listen.go, listen_*.go  PROXY headers and TLS
//	session.go              a connection's state, and the methods for backends
//	session_read.go         the reader goroutine
//	session_submit.go       requests that occupy a window slot
//	session_respond.go      responses, adapted to the ESME's SMPP version
//	session_write.go        the writer goroutine
//	session_tick.go         the timers of all sessions
//	session_move.go         moving ESMEs to other servers without refusing submits
//	buffers.go              the memory limit of all sessions
//	concat.go, user_data.go user data headers and trailing NULs
//	receipt.go              the text and the parameters of a receipt
//	text.go, text_*.go      alphabets and their data_coding values
//
// # How a session runs
//
// A session has two goroutines, the reader and the writer. The reader decodes PDUs and calls
// the backend, but never writes PDUs to the socket. Outgoing PDUs are appended to one buffer
// under the session's lock. The writer sends the whole buffer in a single write, which saves
// system calls in a busy session.
//
// No goroutine or timer is created for a message. Each listener has one ticker goroutine, which
// checks the timeouts of all its sessions.
//
// # Limits
//
// Each request for the backend, such as submit_sm, occupies a slot in the session's window
// until it is answered. When the window is full, the reader pauses, and TCP flow control slows
// the client down. The reader also pauses if the client leaves too many responses unread. The
// session is closed if a write blocks for longer than the write timeout. One client never makes
// another client wait.
//
// A session's read buffer has 2 KiB when the session is idle, and 64 KiB when it is busy. The
// buffer grows to 128 KiB while a PDU of more than 64 KiB arrives. TLS adds 33 KiB. A session
// may buffer at most 256 KiB of output, or less if there are many sessions. Responses to the
// requests that are already in the window can exceed this limit.
//
// Config.MaxBuffered limits the total size of the buffers of all sessions. This total excludes
// the kernel's socket buffers and the fixed memory of each session. The fixed memory is about
// 12 KiB, or 25 KiB with TLS.
package smpp
