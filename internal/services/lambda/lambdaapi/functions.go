package lambdaapi

import (
	"cmp"
	"net/http"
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

// functionTimeout returns the timeout with which a mapping invokes a function of the caller, and whether it has a URL.
func functionTimeout(r *awsapi.Request, function string) (timeout time.Duration, exists bool, err error) {
	if err := r.State.Sync(r.Context()); err != nil { // the command's preconditions do not detect stale settings
		return 0, false, err
	}
	f, err := awsapi.FindFunction(r, functionARN(r, function))
	return f.InvokeTimeout, f.HasURL(), err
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

func describeFunction(r *awsapi.Request) (functionConfiguration, error) {
	given := pathFunction(r)
	var v violations
	if v.text("functionName", &given, maxFunctionName, functionName); len(v) > 0 {
		return functionConfiguration{}, v.err()
	}
	function := localFunction(r, given)
	timeout, exists, err := functionTimeout(r, function)
	if err == nil && !exists {
		if function != "" {
			given = functionARN(r, function)
		}
		err = errNotFound.With("Function not found: " + given)
	}
	name, _, _ := strings.Cut(function, ":")
	return functionConfiguration{
		FunctionName: name, FunctionARN: functionARN(r, function), Timeout: ceilSeconds(timeout),
		Version: "$LATEST", State: "Active", LastUpdateStatus: "Successful",
	}, err
}

func getFunction(r *awsapi.Request) error {
	f, err := describeFunction(r)
	if err != nil {
		return err
	}
	return respond(r, http.StatusOK, struct{ Configuration functionConfiguration }{f})
}

func getFunctionConfiguration(r *awsapi.Request) error {
	f, err := describeFunction(r)
	if err != nil {
		return err
	}
	return respond(r, http.StatusOK, f)
}
