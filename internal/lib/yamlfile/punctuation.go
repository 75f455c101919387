package yamlfile

import (
	"regexp"
	"strings"

	"go.yaml.in/yaml/v3"
)

// unambiguous matches values that the YAML library needs quoted inside braces and brackets, although they can mean only
// one thing. The group is the part in which punctuation is text.
var unambiguous = regexp.MustCompile(strings.Join([]string{
	`[\[,]\s*(>)=?\s*,`,                // a comparison operator
	`\$((?:\.[\w:/@*-]+|\[[\d*]+\])+)`, // a JSON path
	`\bcron\(([\w ,*?/#-]+)\)`,         // a cron expression
	`[\pL\d/)](\?)`,                    // a question or the query of a URL
}, "|"))

// Masks are Unicode noncharacters, which the YAML library reads like letters.
const punctuation, firstMask = ">[],?", '\ufdd0'

// hasMask matches a text that already contains a mask or its escape, which unmasking would alter.
var hasMask = regexp.MustCompile(`(?i)[\x{fdd0}-\x{fdd4}]|\\u(0000)?fdd[0-4]`)

// maskPunctuation hides the punctuation of unambiguous values from the YAML library. Unlike added quotes, masks keep
// the columns, and do no harm to a match inside a string or a comment.
func maskPunctuation(text string) string {
	if hasMask.MatchString(text) {
		return text
	}
	var masked strings.Builder
	done := 0
	for _, groups := range unambiguous.FindAllStringSubmatchIndex(text, -1) {
		for groups[len(groups)-1] < 0 {
			groups = groups[:len(groups)-2]
		}
		from, to := groups[len(groups)-2], groups[len(groups)-1]
		masked.WriteString(text[done:from] + strings.Map(mask, text[from:to]))
		done = to
	}
	return masked.String() + text[done:]
}

func unmaskPunctuation(nodes []*yaml.Node) {
	for _, node := range nodes {
		node.Value = strings.Map(unmask, node.Value)
		unmaskPunctuation(node.Content)
	}
}

func mask(r rune) rune {
	if i := strings.IndexRune(punctuation, r); i >= 0 {
		return firstMask + rune(i)
	}
	return r
}

func unmask(r rune) rune {
	if i := int(r - firstMask); i >= 0 && i < len(punctuation) {
		return rune(punctuation[i])
	}
	return r
}
