package servecmd

import (
	"regexp"
	"slices"
	"strings"

	"holdfast.internal/internal/lib/redact"
	"holdfast.internal/internal/resources"
)

// recipient matches the email address or phone number in the name of a declared subscription.
var recipient = regexp.MustCompile(`-> ([^\s:/"]+@[^\s:]+|\+\d+)`)

func redactEndpoints(text string) string {
	return recipient.ReplaceAllString(redact.URLs(text), "-> "+redact.Mask)
}

// problemLine matches the "line N" prefix of every error about the contents of the resources file.
var problemLine = regexp.MustCompile(`^line \d+`)

// loggedProblems keeps only the line numbers of problems. The parser, the YAML library and the APIs
// all quote parts of the file, any of which can be a secret.
func (d *declaredResources) loggedProblems(problems []string) []string {
	if d.verbose {
		return problems
	}
	logged := slices.Clone(problems)
	for i, problem := range logged {
		if line := problemLine.FindString(problem); line != "" {
			logged[i] = line + ": details can contain secrets; use --log-level debug to log them"
		}
	}
	return slices.Compact(logged)
}

// loggedChange names the attributes that have changed, without their values.
func (d *declaredResources) loggedChange(change resources.Change) string {
	if d.verbose || len(change.Differences) == 0 {
		return redactEndpoints(change.String())
	}
	var names []string
	for _, difference := range change.Differences {
		names = append(names, difference.Name)
	}
	change.Differences = nil
	return redactEndpoints(change.String()) + ": " + strings.Join(names, ", ")
}
