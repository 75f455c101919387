package servecmd

import (
	"errors"
	"fmt"
	"strings"

	"holdfast.internal/internal/cli/cmdutil"
	"holdfast.internal/internal/resources"
)

// shownProblems bounds a list of errors. One mistake in a generated file can repeat for every queue.
const shownProblems = 20

// ParseResources decodes and validates a resources file. It returns the file, or one message for each error.
func ParseResources(data []byte) (*resources.File, []string) {
	file, problems := resources.Parse(data)
	return file, ProblemTexts(problems)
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
