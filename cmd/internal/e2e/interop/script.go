package main

import (
	"bufio"
	"bytes"
	"context"
	"embed"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
)

//go:embed clients
var files embed.FS

// unpack copies the embedded file clients/<name> into dir and returns the path of the copy.
func unpack(name, dir string) (string, error) {
	b, err := files.ReadFile("clients/" + name)
	if err != nil {
		return "", err
	}
	path := filepath.Join(dir, name)
	return path, os.WriteFile(path, b, 0o600)
}

// scripted returns a function that runs a client script. The script reads a JSON job from stdin
// and writes one event per line to stdout. Its stderr goes to a file in dir.
func scripted(interpreter, name, dir, env string) func(context.Context, job, func(event)) error {
	return func(ctx context.Context, j job, emit func(event)) error {
		path, err := unpack(name, dir)
		if err != nil {
			return err
		}
		in, err := json.Marshal(j)
		if err != nil {
			return err
		}
		log, err := os.OpenFile(path+".log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
		if err != nil {
			return err
		}
		defer log.Close()
		cmd := exec.CommandContext(ctx, interpreter, path)
		cmd.Stdin, cmd.Stderr = bytes.NewReader(in), log
		if env != "" {
			cmd.Env = append(os.Environ(), env)
		}
		out, err := cmd.StdoutPipe()
		if err != nil {
			return err
		}
		if err := cmd.Start(); err != nil {
			return err
		}
		readErr := readEvents(out, emit)
		if err := cmd.Wait(); err != nil {
			return fmt.Errorf("%s: %w; see its log (--keep)", name, err)
		}
		return readErr
	}
}

// readEvents parses a script's output and calls emit for each event. It keeps reading after an
// invalid line, because the script would otherwise block on a full pipe.
func readEvents(out io.Reader, emit func(event)) (err error) {
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		var e event
		if bad := json.Unmarshal(lines.Bytes(), &e); bad != nil {
			err = fmt.Errorf("not an event: %w", bad)
			continue
		}
		emit(e)
	}
	if lines.Err() != nil {
		_, _ = io.Copy(io.Discard, out)
		return lines.Err()
	}
	return err
}
