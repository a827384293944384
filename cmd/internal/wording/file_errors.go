package wording

import (
	"io/fs"
	"syscall"
)

var fileErrorKeys = map[error]string{
	syscall.ENOENT:  "file_error.missing",
	syscall.EACCES:  "file_error.denied",
	syscall.EISDIR:  "file_error.directory",
	syscall.ENOTDIR: "file_error.not_directory",
}

// explainFileError translates an error of the system about a file.
func (l *Language) explainFileError(err error) (text string, known bool) {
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
