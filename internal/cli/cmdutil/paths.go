package cmdutil

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"unicode"

	"github.com/alecthomas/kong"
)

// PathType is the kong type tag of flags and arguments that name a file or a directory.
const PathType = "path"

func decodePath(ctx *kong.DecodeContext, target reflect.Value) error {
	if target.Kind() == reflect.Slice {
		return decodePaths(ctx, target)
	}
	path, err := PopValue(ctx, "a value")
	if err != nil {
		return err
	}
	if path, err = ExpandHome(path); err != nil {
		return err
	}
	target.SetString(path)
	return nil
}

// decodePaths decodes each argument as one path, even if it contains commas or spaces.
func decodePaths(ctx *kong.DecodeContext, target reflect.Value) error {
	for ctx.Scan.Peek().IsValue() {
		path := reflect.New(target.Type().Elem()).Elem()
		if err := decodePath(ctx, path); err != nil {
			return err
		}
		target.Set(reflect.Append(target, path))
	}
	return nil
}

// ExpandHome expands a leading ~, because no shell does so in a config file or after --data=. If a directory literally
// named ~ exists, the path is left unchanged, because that directory may hold a node's data.
func ExpandHome(path string) (string, error) {
	if !startsAtHome(path) {
		return path, nil
	}
	if info, err := os.Stat("~"); err == nil && info.IsDir() {
		return path, nil
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return "", fmt.Errorf("%q: %w", path, err)
	}
	return home + path[1:], nil
}

func startsAtHome(path string) bool { return path == "~" || strings.HasPrefix(path, "~/") }

// PathDoubt returns why an already expanded path is probably not what the user meant, or "" if it looks fine.
func PathDoubt(path string) string {
	isStray := func(r rune) bool { return unicode.In(r, unicode.White_Space, unicode.Quotation_Mark, unicode.Cf) }
	switch {
	case startsAtHome(path):
		return "the working directory contains a directory named ~, which is used instead of the home directory"
	case strings.HasPrefix(path, "~") || strings.HasPrefix(path, "$"):
		return "only ~/ is expanded; variables and ~user are not"
	case strings.ContainsFunc(path, unicode.IsControl):
		return "the path contains a control character, possibly from a backslash inside double quotes"
	case strings.TrimFunc(path, isStray) != path:
		return "the leading or trailing space or quote is treated as part of the name"
	}
	return ""
}

// SecretMode is the mode of a file that holds a secret.
const SecretMode fs.FileMode = 0o600

// WriteNew creates a file that must not exist yet. The umask does not affect its mode.
func WriteNew(path string, data []byte, mode fs.FileMode) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	_ = f.Chmod(mode) // Some file systems have no modes. At worst the umask stays in effect.
	_, err = f.Write(data)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return nil
}

// WholePath returns the absolute form of path, or path itself if the working directory no longer exists.
func WholePath(path string) string {
	if whole, err := filepath.Abs(path); err == nil {
		return whole
	}
	return path
}
