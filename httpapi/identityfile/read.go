package identityfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"holdfast.internal/internal/pure/arns"
)

const byteOrderMark = "\ufeff"

// Read parses and validates an identity file and loads the secrets that it refers to. Relative secret paths are
// resolved against directory.
func Read(text []byte, directory string) (*File, error) {
	f, err := Parse(text)
	if err != nil {
		return nil, err
	}
	for _, a := range f.Accounts {
		for _, u := range a.Users {
			for i := range u.Keys {
				if err := u.Keys[i].fetchSecret(directory); err != nil {
					return nil, fmt.Errorf("account %q: user %q: key %d: %w", a.ID, u.Name, i+1, err)
				}
			}
		}
	}
	_, err = f.check(arns.Scope{}) // only the warnings depend on the scope
	return f, err
}

// Parse parses the JSON of an identity file without loading any secrets.
func Parse(text []byte) (*File, error) {
	text = bytes.TrimPrefix(text, []byte(byteOrderMark))
	// Unlike a Decoder, Unmarshal rejects trailing data after the value.
	if syntax, ok := errors.AsType[*json.SyntaxError](json.Unmarshal(text, new(json.RawMessage))); ok {
		return nil, fmt.Errorf("line %d: %w", lineAt(text, syntax.Offset), syntax)
	}
	var f File
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	err := decoder.Decode(&f)
	if misfit, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return nil, fmt.Errorf("line %d: %q cannot be a JSON %s", lineAt(text, misfit.Offset), misfit.Field, misfit.Value)
	}
	if err != nil {
		return nil, err
	}
	decoder = json.NewDecoder(bytes.NewReader(text))
	if err := checkDistinct(decoder, false); err != nil {
		return nil, fmt.Errorf("line %d: %w", lineAt(text, decoder.InputOffset()), err)
	}
	return &f, nil
}

// checkDistinct reads a JSON value and rejects objects with duplicate members. encoding/json would decode the second
// over the first, which could give one user the policies and keys of another. Struct field names are compared
// case-insensitively, map keys exactly. Policy documents are checked separately.
func checkDistinct(d *json.Decoder, isMap bool) error {
	opening, err := d.Token()
	if _, nested := opening.(json.Delim); !nested {
		return err
	}
	seen := map[string]bool{}
	for d.More() {
		var name string
		if opening == json.Delim('{') {
			token, err := d.Token()
			if err != nil {
				return err
			}
			if name, _ = token.(string); !isMap {
				name = strings.ToLower(name)
			}
			if seen[name] {
				return fmt.Errorf("duplicate field %q", name)
			}
			seen[name] = true
		}
		if isMap {
			err = d.Decode(new(json.RawMessage))
		} else {
			err = checkDistinct(d, name == "policies" || name == "inline" || name == "tags")
		}
		if err != nil {
			return err
		}
	}
	_, err = d.Token()
	return err
}

func lineAt(text []byte, offset int64) int { return 1 + bytes.Count(text[:offset], []byte("\n")) }

// fetchSecret replaces SecretFile or SecretEnv by Secret.
func (k *Key) fetchSecret(directory string) (err error) {
	path, variable := k.SecretFile, k.SecretEnv
	k.SecretFile, k.SecretEnv = "", ""
	switch {
	case path == "" && variable == "":
	case k.Secret != "" || path != "" && variable != "":
		err = errors.New("set only one of secret, secret_file and secret_env")
	case variable != "":
		if k.Secret = strings.TrimSpace(os.Getenv(variable)); k.Secret == "" {
			err = fmt.Errorf("environment variable %q is not set or is empty", variable)
		}
	case filepath.IsAbs(path):
		k.Secret, err = ReadSecret(path)
	default:
		k.Secret, err = ReadSecret(filepath.Join(directory, path))
	}
	return err
}

// ReadSecret reads a secret from a single-line file and trims the surrounding whitespace.
func ReadSecret(path string) (string, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	secret := strings.TrimSpace(strings.TrimPrefix(string(text), byteOrderMark))
	if secret == "" || strings.ContainsAny(secret, "\r\n\x00") {
		return "", fmt.Errorf("%s: expected a single line that contains the secret", path)
	}
	return secret, nil
}
