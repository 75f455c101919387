package lambdaapi

import (
	"cmp"
	"regexp"
	"strings"
	"time"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/services/lambda"
)

const maxFunctionName = 256

// functionName matches a name, a partial ARN or an ARN, each with an optional qualifier. It is
// AWS's pattern, except that a cluster's region need not look like one of AWS's.
var functionName = regexp.MustCompile(`^(?:(?:(?:arn:[a-z-]+:lambda:)?(?:([a-z0-9-]+):)?(\d{12}):)?(?:function:)?([\w.-]+(?::(?:\$LATEST(?:\.PUBLISHED)?|[\w-]+))?))$`)

// localFunction reduces a function name or ARN to NAME or NAME:QUALIFIER. It returns "" if the text is invalid, or
// names another account or region.
func localFunction(r *awsapi.Request, text string) string {
	parts := functionName.FindStringSubmatch(text)
	if parts == nil {
		return ""
	}
	region, account, function := cmp.Or(parts[1], r.Settings.Region), cmp.Or(parts[2], r.Caller.Account), parts[3]
	if region != r.Settings.Region || account != r.Caller.Account {
		return ""
	}
	return function
}

func functionARN(r *awsapi.Request, function string) string {
	return lambda.FunctionARN(r.Settings.ARNs(), r.Caller.Account, function)
}

func ceilSeconds(d time.Duration) int { return int((d + time.Second - 1) / time.Second) }

// pathFunction returns the function named in the URL path, with the Qualifier parameter appended, unvalidated.
func pathFunction(r *awsapi.Request) string {
	c := callOf(r)
	if qualifier := c.Query.Get("Qualifier"); qualifier != "" && !strings.HasSuffix(c.Name, ":"+qualifier) {
		return c.Name + ":" + qualifier
	}
	return c.Name
}

// functionConfiguration holds the response fields that SDK waiters need. It must not reveal the function's URL.
type functionConfiguration struct {
	FunctionName                     string
	FunctionARN                      string `json:"FunctionArn"`
	Timeout                          int
	Version, State, LastUpdateStatus string
}
