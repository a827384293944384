// Package source reads SMS texts from logs, packet captures and exports.
//
// Package export detects the format, and reads the exports. Logs and captures are streamed.
// Summaries and errors contain no message text.
//
//	source.go    options, and the choice of the reader
//	message.go   encodings and parts of one message
//	kannel.go    access logs of bearerbox and smsbox
//	jasmin.go    Jasmin's messages.log
//	capture.go   packets and SMPP PDUs
//	pcapng.go    finds the intact blocks of a pcapng file
//	tcp.go       TCP reassembly
package source
