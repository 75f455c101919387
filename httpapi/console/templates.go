package console

import (
	"embed"
	"html/template"
	"sync"

	"holdfast.internal/httpapi/console/bodies"
	"holdfast.internal/policy"
	"holdfast.internal/sqs"
)

//go:embed templates
var templateFiles embed.FS

// maxDepth is greater than the directory depth of any console page.
const maxDepth = 10

var templateSets [maxDepth + 1]struct {
	once sync.Once
	set  *template.Template
}

// templatesAt returns the templates for pages at the given directory depth. Each depth has its own set, so that a
// partial template can build relative links without being passed the depth.
func templatesAt(depth int) *template.Template {
	depth = min(depth, maxDepth)
	t := &templateSets[depth]
	t.once.Do(func() {
		t.set = template.Must(template.New("").Funcs(templateFuncs(depth)).ParseFS(templateFiles, "templates/*.html"))
	})
	return t.set
}

func templateFuncs(depth int) template.FuncMap {
	return template.FuncMap{
		"href":   func(path string) string { return relative(depth, path) },
		"link":   func(segments ...string) string { return relative(depth, pathOf(segments...)) },
		"static": func(name string) string { return relative(depth, assets()[name].path) },

		"age":      age,
		"number":   number,
		"plural":   plural,
		"rate":     rate,
		"sentence": sentence,
		"size":     size,
		"utc":      utc,
		"visible":  bodies.Field,

		"attributeEffect":   attributeEffect,
		"destinationLink":   destinationLink,
		"explainThrottling": explainThrottling,
		"functionPath":      functionPath,
		"isFIFO":            sqs.IsFIFO,
		"messageState":      messageState,
		"outcomeUnknown":    outcomeUnknown,
		"patternLines":      patternLines,
		"preview":           bodies.Preview,
		"queueRef":          parseQueueRef,
		"roleLink":          roleLink,
		"rulePath":          rulePath,
		"schedulePath":      schedulePath,
		"shortURL":          shortURL,
		"statementsOf":      statementsOf,
		"subjectNoun":       subjectNoun,
		"subjectPath":       subjectPath,
		"summarize":         summarize,
	}
}

// policyView is the data for the template "policy".
type policyView struct {
	Text       string
	Statements []policy.Statement
	Problem    error // why the policy cannot be parsed
	OfIdentity bool  // the statements have no principals
}

// statementsOf parses the access policy of a queue or topic with the same parser as the broker.
func statementsOf(text string) policyView {
	document, err := policy.Parse(text)
	if err != nil {
		return policyView{Text: text, Problem: err}
	}
	return policyView{Text: text, Statements: document.Statements}
}
