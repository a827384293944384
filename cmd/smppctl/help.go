package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// groupCommands arranges the commands in `smppctl --help` by task.
func groupCommands(root *cobra.Command) {
	for _, group := range []struct{ title, commands string }{
		{"Set up:", "doctor config policy import template hash-password key"},
		{"Log in and manage users:", "login logout user"},
		{"Send:", "send resend redeliver"},
		{"Watch:", "status problems top accounts binds routes"},
		{"Find and count messages:", "find where count compare bill incoming reconcile"},
		{"Investigate problems:", "trace loglevel uncertain outcomes audit"},
		{"Pause and resume sending:", "pause resume pauses cancel"},
		{"Handle requests of recipients:", "optout dead-numbers forget"},
		{"Maintain nodes:", "cluster drain undrain journal"},
	} {
		root.AddGroup(&cobra.Group{ID: group.title, Title: group.title})
		for _, cmd := range root.Commands() {
			if slices.Contains(strings.Fields(group.commands), cmd.Name()) {
				cmd.GroupID = group.title
			}
		}
	}
}
