package main

import "github.com/spf13/cobra"

func newTemplate() *cobra.Command {
	command := &cobra.Command{Use: "template", Short: "List, add and check templates, and match texts against them"}
	command.AddCommand(newExplain(), newLint(), newCoverage(), newTemplateList(), newPull(), newTemplateAdd())
	command.AddCommand(newTemplateDraft(), newTemplateReview(), newTemplateAdopt())
	command.AddCommand(newTemplateFile(), newTemplateFollow())
	return command
}
