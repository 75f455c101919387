package servecmd

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"go.yaml.in/yaml/v3"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/resources"
)

// shownProblems bounds a list of errors. One mistake in a generated file can repeat for every queue.
const shownProblems = 20

// ParseResources decodes and validates a resources file. It returns the file, or one message for each error.
func ParseResources(data []byte) (*resources.File, []string) {
	root, err := decodeDocument(data)
	if err != nil {
		return nil, []string{err.Error()}
	}
	file, problems := resources.Parse(root)
	return file, ProblemTexts(problems)
}

// decodeDocument parses a file that has at most one YAML document. It returns a null node for an empty file.
func decodeDocument(data []byte) (*yaml.Node, error) {
	root := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null"}
	for decoder := yaml.NewDecoder(bytes.NewReader(data)); ; {
		var document yaml.Node
		switch err := decoder.Decode(&document); {
		case errors.Is(err, io.EOF):
			return root, nil
		case err != nil:
			return nil, syntaxError(data, err)
		case document.Content[0].Tag == "!!null":
		case root.Tag != "!!null":
			return nil, fmt.Errorf("line %d: a second YAML document starts here; merge it into the first", document.Line)
		default:
			root = document.Content[0]
		}
	}
}

// ProblemTexts formats up to shownProblems problems, followed by a count of the rest.
func ProblemTexts(problems []resources.Problem) (texts []string) {
	for _, problem := range problems[:min(len(problems), shownProblems)] {
		texts = append(texts, problem.String())
	}
	if more := len(problems) - shownProblems; more > 0 {
		texts = append(texts, fmt.Sprintf("and %d more", more))
	}
	return texts
}

// ResourcesError returns an error with the given exit code that lists a resources file's errors, one per line.
func ResourcesError(code int, summary string, texts []string) error {
	return &cmdutil.ExitError{Code: code, Err: errors.New(summary + ":\n  " + strings.Join(texts, "\n  "))}
}
