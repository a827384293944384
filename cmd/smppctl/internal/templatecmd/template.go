// Package templatecmd has the subcommands of "smppctl template". The steps from texts to approved
// templates are in the packages below onboard.
package templatecmd

import (
	"github.com/spf13/cobra"

	"smppbridge/cmd/smppctl/internal/policycmd"
)

// NewTemplate returns the command "smppctl template".
func NewTemplate() *cobra.Command {
	command := &cobra.Command{Use: "template", Short: "List, add and check templates, and match messages against them"}
	command.AddCommand(newExplain(), newLint(), newCoverage(), newTemplateList(), newPull(), newTemplateAdd(), policycmd.NewTemplateRemove())
	command.AddCommand(newTemplateDraft(), newTemplateReview(), newTemplateAdopt())
	command.AddCommand(newTemplateFile(), newTemplateFollow())
	return command
}
