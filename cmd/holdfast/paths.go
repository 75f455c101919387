package main

import (
	"fmt"
	"os"
	"reflect"
	"strings"
	"unicode"

	"github.com/alecthomas/kong"
)

// pathType is the type tag of flags and arguments that name a file or a folder.
const pathType = "path"

func decodePath(ctx *kong.DecodeContext, target reflect.Value) error {
	if target.Kind() == reflect.Slice {
		return decodePaths(ctx, target)
	}
	path, err := popValue(ctx, "a value")
	if err != nil {
		return err
	}
	if path, err = expandHome(path); err != nil {
		return err
	}
	target.SetString(path)
	return nil
}

// decodePaths reads arguments that are a path each, whatever commas or blanks they have.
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

// expandHome replaces a leading ~, as no shell does in a file or after --data=.
// A folder that is really called ~ wins: a node's data may be in it.
func expandHome(path string) (string, error) {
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

// pathDoubt says why an expanded path may not be the one that was meant, if so.
func pathDoubt(path string) string {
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
