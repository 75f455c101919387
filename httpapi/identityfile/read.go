package identityfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"holdfast.internal/internal/lib/yamlfile"
	"holdfast.internal/internal/pure/arns"
)

// Read parses and validates an identity file in YAML or JSON, and loads the secrets that it refers to. Relative secret
// paths are resolved against directory.
func Read(text []byte, directory string) (*File, error) {
	document, err := readDocument(text)
	if err != nil {
		return nil, err
	}
	f, lines, err := decodeFile(document)
	if err != nil {
		return nil, err
	}
	for _, a := range f.Accounts {
		for _, u := range a.Users {
			for i := range u.Keys {
				if err := u.Keys[i].fetchSecret(directory); err != nil {
					return nil, fmt.Errorf("line %d: account %q: user %q: key %d: %w", lines[&u.Keys[i]], a.ID, u.Name, i+1, err)
				}
			}
		}
	}
	_, err = f.check(arns.Scope{}, lines) // only the warnings depend on the scope
	return f, err
}

// readDocument rejects YAML that has warnings, because a misread name or policy could grant the wrong access.
func readDocument(data []byte) (*yamlfile.Document, error) {
	if text := yamlfile.Text(data); json.Valid([]byte(text)) { // even if it is not UTF-8, so that a node with such a file starts
		return yamlfile.FromJSON(text), nil
	}
	document, problem := yamlfile.Read(data)
	if problem == nil && len(document.Warnings) > 0 {
		problem = &document.Warnings[0]
	}
	if problem != nil {
		return nil, errors.New(problem.String())
	}
	return document, nil
}

// Parse parses the JSON of an identity file without loading any secrets.
func Parse(text []byte) (*File, error) {
	text = []byte(yamlfile.Text(text))
	if syntax, ok := errors.AsType[*json.SyntaxError](json.Unmarshal(text, new(json.RawMessage))); ok {
		return nil, fmt.Errorf("line %d: %w", 1+bytes.Count(text[:syntax.Offset], []byte("\n")), syntax)
	}
	f, _, err := decodeFile(yamlfile.FromJSON(string(text)))
	return f, err
}

// fetchSecret replaces SecretFile or SecretEnv by Secret. Its errors do not repeat a name that refers to nothing,
// because that may be the secret itself, typed into the wrong field.
func (k *Key) fetchSecret(directory string) (err error) {
	path, variable := k.SecretFile, k.SecretEnv
	k.SecretFile, k.SecretEnv = "", ""
	switch {
	case path == "" && variable == "":
	case k.Secret != "" || path != "" && variable != "":
		err = errors.New("set only one of secret, secret_file and secret_env")
	case variable != "":
		if k.Secret = strings.TrimSpace(os.Getenv(variable)); k.Secret == "" {
			err = errors.New("the environment variable that secret_env names is not set or is empty")
		}
	case filepath.IsAbs(path):
		k.Secret, err = ReadSecret(path)
	default:
		k.Secret, err = ReadSecret(filepath.Join(directory, path))
	}
	failure, unreadable := errors.AsType[*fs.PathError](err)
	switch {
	case !unreadable:
		return err
	case filepath.IsAbs(path):
		return fmt.Errorf("cannot read secret_file: %w", failure.Err)
	}
	return fmt.Errorf("cannot read secret_file, relative to %q: %w", directory, failure.Err)
}

// ReadSecret reads a secret from a single-line file and trims the surrounding whitespace.
func ReadSecret(path string) (string, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	secret := strings.TrimSpace(yamlfile.Text(text))
	if secret == "" || strings.ContainsAny(secret, "\r\n\x00") {
		return "", fmt.Errorf("%s: expected a single line that contains the secret", path)
	}
	return secret, nil
}
