package wording

import (
	"cmp"
	"io/fs"
	"sync"
	"syscall"
)

// chineseCauses is like chinesePhrases, for the errors about a node's keys, certificates and chat robot.
var chineseCauses = sync.OnceValue(func() map[string]string { return readTable[string]("phrases/terminal/*.yaml") })

// ForTerminal returns a language that also translates the formats in phrases/terminal, and the
// system's errors about files. In a pipe, those errors are released in English, even with --lang.
func (l *Language) ForTerminal() *Language {
	extended := *l
	extended.terminal = true
	return &extended
}

// chinese returns the translation of a format, or "".
func (l *Language) chinese(format string) string {
	if l.terminal {
		return cmp.Or(chinesePhrases()[format], chineseCauses()[format])
	}
	return chinesePhrases()[format]
}

// staysEnglish reports whether only the result of [Language.ForTerminal] translates p.
func (l *Language) staysEnglish(p phrased) bool {
	format, _ := p.Phrase()
	return !l.terminal && chineseCauses()[format] != ""
}

var fileErrorKeys = map[error]string{
	syscall.ENOENT:  "file_error.missing",
	syscall.EACCES:  "file_error.denied",
	syscall.EISDIR:  "file_error.directory",
	syscall.ENOTDIR: "file_error.not_directory",
}

// explainFileError translates an error of the system about a file.
func (l *Language) explainFileError(err error) (text string, known bool) {
	if !l.terminal {
		return "", false
	}
	switch e := err.(type) {
	case syscall.Errno:
		if key := fileErrorKeys[e]; key != "" {
			return l.Text(key), true
		}
	case *fs.PathError:
		cause, known := l.explain(e.Err)
		if !known {
			cause = l.Text("api_status.original", l.Text("doctor.cannot.file"), e.Err.Error())
		}
		return e.Path + "：" + cause, true
	}
	return "", false
}
