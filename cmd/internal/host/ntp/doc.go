// Package ntp reports whether NTP has synchronised the clock of this machine.
package ntp
