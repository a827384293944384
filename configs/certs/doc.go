// Package certs creates certificates for a cluster ([Authority]) and reloads PEM files when
// they change.
//
// [Server] provides TLS for the SMPP listener. [Peers] provides mutual TLS between nodes. Their
// Run methods check the files every few seconds, and their Reload methods check them
// immediately. If any file is unusable, the previous certificates and key stay in use. An
// operator can therefore replace a certificate first and its key later. A reload affects only
// new handshakes.
//
// A certificate file may have its chain in any order, and END lines that lack their line break. A
// damaged block does not keep the file from loading, and the Damage methods report it.
//
// [Expiring] returns warnings about certificates that need renewal.
//
// Errors and log entries of this package never contain a private key.
package certs
