package resources

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"

	"holdfast.internal/internal/pure/arns"
)

const (
	// defaultTimeout is that of an entry of the lambda setting, in seconds. AWS's 3 would make slower handlers fail.
	defaultTimeout = 30
	// noReservation removes the reserved concurrency, as in Terraform.
	noReservation = -1

	invokeAction = "lambda:InvokeFunction"
)

// function is a declared function. It has neither code nor a URL, because only the operator chooses URLs.
type function struct {
	resource
	name                  string
	settings              functionSettings
	role                  *role       // nil if settings has the role's ARN
	deadLetter, onFailure destination // a declared queue or topic, or zero
	permissions           []permission
	senders               []sender
	tags                  map[string]string
}

// functionSettings are the members of Lambda's API that a file can declare. If it omits the timeout or the concurrency,
// the current value is kept, so that a restart does not release a function that an operator has held.
type functionSettings struct {
	functionConfiguration
	ReservedConcurrentExecutions *int `json:",omitzero"`
	invokeConfiguration
}

// functionConfiguration is the body of UpdateFunctionConfiguration.
type functionConfiguration struct {
	Role             string
	Timeout          *int `json:",omitzero"`
	DeadLetterConfig struct{ TargetArn string }
}

// invokeConfiguration is the body of PutFunctionEventInvokeConfig.
type invokeConfiguration struct {
	retryPolicy
	DestinationConfig struct{ OnFailure struct{ Destination string } }
}

func (c functionConfiguration) attributes() map[string]string {
	attributes := memberTexts(c)
	attributes["DeadLetterConfig"] = c.DeadLetterConfig.TargetArn
	return attributes
}

func (c invokeConfiguration) attributes() map[string]string {
	attributes := memberTexts(c.retryPolicy)
	attributes["OnFailure"] = c.DestinationConfig.OnFailure.Destination
	return attributes
}

// resolve returns the settings with the ARNs that the declared role and destinations have in an account.
func (f *function) resolve(scope arns.Scope, account string) functionSettings {
	s := f.settings
	if f.role != nil {
		s.Role = scope.Partition.IAM(account, f.role.arnResource())
	}
	s.DeadLetterConfig.TargetArn = cmp.Or(f.deadLetter.arn(scope, account), s.DeadLetterConfig.TargetArn)
	s.DestinationConfig.OnFailure.Destination = cmp.Or(f.onFailure.arn(scope, account), s.DestinationConfig.OnFailure.Destination)
	return s
}

// permission has the members of AddPermission that a file can declare.
type permission struct {
	Principal                string
	SourceArn, SourceAccount string `json:",omitzero"`
	Action                   string
}

// permissionRequest is the body of AddPermission.
type permissionRequest struct {
	StatementID string `json:"StatementId"`
	permission
}

// request derives the statement's ID from its content, so that a changed permission can be added before the old one is removed.
func (p permission) request() permissionRequest {
	encoded, _ := json.Marshal(p) // strings always encode
	return permissionRequest{fmt.Sprintf("holdfast-%.8x", sha256.Sum256(encoded)), p}
}

func (p permission) String() string {
	if source := cmp.Or(p.SourceArn, p.SourceAccount); source != "" {
		return p.Principal + " from " + source
	}
	return p.Principal
}
