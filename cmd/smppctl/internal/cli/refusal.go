package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
)

// adviseSudo replaces a bare demand for a login. If the command has wrapped the demand, the advice
// follows instead, because the command's words and exit code must remain.
func adviseSudo(words *wording.Language, err error) error {
	if adminapi.IsBareRefusal(err) {
		return errors.New(words.Text("mistake.sudo"))
	}
	return fmt.Errorf("%w\n%s", words.Translate(err), words.Text("mistake.sudo_instead"))
}

// explainMistake returns the sentence for a request that the node has refused, without the HTTP
// status, or for a missing file. It returns "" for any other error.
func explainMistake(words *wording.Language, err error) string {
	status := adminapi.StatusIn(err)
	if adminapi.IsBareRefusal(err) && status < http.StatusInternalServerError {
		return words.APIError(status, adminapi.ReasonOf(err))
	}
	file, _ := errors.AsType[*fs.PathError](err)
	isOnlyAboutFile := file != nil && file.Error() == err.Error()
	if isOnlyAboutFile && errors.Is(file, fs.ErrNotExist) {
		return words.Text("mistake.file", file.Path)
	}
	return ""
}
