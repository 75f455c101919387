package lambdaapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/policy"
)

// maxPolicy bounds function.Function.Policy, in bytes. AWS allows half of it for each qualifier. Holdfast keeps all
// statements in one policy, and tells them apart by their Resource.
const maxPolicy = 40 << 10

var (
	statementID      = regexp.MustCompile(`^(?:([a-zA-Z0-9-_.]+))$`)
	permissionAction = regexp.MustCompile(`^(?:(lambda:[*]|lambda:[a-zA-Z]+|[*]))$`)
	sourceARN        = regexp.MustCompile(`^(?:arn:(aws[a-zA-Z0-9-]*):([a-zA-Z0-9\-])+:([a-z0-9-]*):(\d{12})?:(.*))$`)
	accountID        = regexp.MustCompile(`^(?:\d{12})$`)
	eventSourceToken = regexp.MustCompile(`^(?:[a-zA-Z0-9._\-]+)$`)
	organizationID   = regexp.MustCompile(`^(?:o-[a-z0-9]{10,32})$`)
	servicePrincipal = regexp.MustCompile(`^[a-z0-9-]+(\.[a-z0-9-]+)+$`)
)

// permission holds the members of AddPermission.
type permission struct {
	StatementID                     *string `json:"StatementId"`
	Action, Principal               *string
	SourceARN                       *string `json:"SourceArn"`
	SourceAccount, EventSourceToken *string
	PrincipalOrgID                  *string
	FunctionURLAuthType             present `json:"FunctionUrlAuthType"`
	InvokedViaFunctionURL           bool    `json:"InvokedViaFunctionUrl"`
}

// functionPolicy has the shape in which AWS writes a function's policy.
type functionPolicy struct {
	Version   string
	ID        string `json:"Id"`
	Statement []statement
}

type statement struct {
	Sid, Effect      string
	Principal        any
	Action, Resource string
	Condition        map[string]map[string]string `json:",omitempty"`
}

func statementsOf(text string) ([]statement, error) {
	if text == "" {
		return nil, nil
	}
	var p functionPolicy
	err := json.Unmarshal([]byte(text), &p)
	return p.Statement, err
}

func policyText(statements []statement) string {
	if len(statements) == 0 {
		return ""
	}
	text, _ := json.Marshal(functionPolicy{"2012-10-17", "default", statements}) // it has only strings
	return string(text)
}

func (p *permission) check() error {
	var v violations
	v.required("statementId", p.StatementID != nil)
	v.required("action", p.Action != nil)
	v.required("principal", p.Principal != nil)
	v.text("statementId", p.StatementID, 100, statementID)
	v.text("action", p.Action, 128, permissionAction)
	v.text("principal", p.Principal, maxARN, noSpaces)
	v.text("sourceArn", p.SourceARN, maxARN, sourceARN)
	v.text("sourceAccount", p.SourceAccount, 12, accountID)
	v.text("eventSourceToken", p.EventSourceToken, 256, eventSourceToken)
	v.text("principalOrgID", p.PrincipalOrgID, 34, organizationID)
	if len(v) == 0 && (bool(p.FunctionURLAuthType) || p.InvokedViaFunctionURL) {
		return errInvalidParameter.With("Holdfast does not support function URLs. Remove FunctionUrlAuthType and InvokedViaFunctionUrl.")
	}
	return v.err()
}

func (p *permission) statement(resource string) statement {
	s := statement{Sid: *p.StatementID, Effect: "Allow", Action: *p.Action, Resource: resource, Condition: map[string]map[string]string{}}
	switch name := *p.Principal; {
	case name == "*":
		s.Principal = name
	case servicePrincipal.MatchString(name):
		s.Principal = map[string]string{"Service": name}
	default: // AWS turns an account ID into an ARN, which Terraform's provider would then replace in every plan
		s.Principal = map[string]string{"AWS": name}
	}
	s.require("ArnLike", "AWS:SourceArn", p.SourceARN)
	s.require("StringEquals", "AWS:SourceAccount", p.SourceAccount)
	s.require("StringEquals", "lambda:EventSourceToken", p.EventSourceToken)
	s.require("StringEquals", "aws:PrincipalOrgID", p.PrincipalOrgID)
	return s
}

func (p *permission) checkPrincipal(added statement) error {
	if _, err := policy.Parse(policyText([]statement{added})); err != nil || *p.Principal != "*" && strings.ContainsAny(*p.Principal, "*?") {
		return errInvalidParameter.With("The provided principal was invalid. Use a service such as sns.amazonaws.com, an account ID, " +
			"the ARN of a user or role without wildcards, or *.")
	}
	return nil
}

// require adds a condition, unless value is nil.
func (s *statement) require(operator, key string, value *string) {
	if value == nil {
		return
	}
	if s.Condition[operator] == nil {
		s.Condition[operator] = map[string]string{}
	}
	s.Condition[operator][key] = *value
}

// loadStatements loads the request's function and its statements.
func loadStatements(r *awsapi.Request, ref functionRef) (*definition, []statement, error) {
	d, err := ref.load(r)
	if err != nil {
		return nil, nil, err
	}
	statements, err := statementsOf(d.Policy)
	return d, statements, err
}

func indexOfStatement(statements []statement, sid, resource string) int {
	return slices.IndexFunc(statements, func(s statement) bool { return s.Sid == sid && s.Resource == resource })
}

func addPermission(r *awsapi.Request) error {
	in, ref := &callOf(r).function.permission, refOf(r)
	if err := in.check(); err != nil {
		return err
	}
	if ref.qualifier == latest {
		return errInvalidParameter.With("We currently do not support adding policies for $LATEST.")
	}
	d, statements, err := loadStatements(r, ref)
	if err != nil {
		return err
	}
	if err := ref.checkQualifier(r, d); err != nil {
		return err
	}
	added := in.statement(d.qualifiedARN(r, ref.qualifier))
	if err := in.checkPrincipal(added); err != nil {
		return err
	}
	if indexOfStatement(statements, added.Sid, added.Resource) >= 0 {
		return errConflict.With("The statement id (" + added.Sid + ") provided already exists. Please provide a new statement id, or remove the existing statement.")
	}
	if d.Policy = policyText(append(statements, added)); len(d.Policy) > maxPolicy {
		return errPolicyLength.With(fmt.Sprintf("The final policy size (%d) is bigger than the limit (%d). "+
			"Remove permissions, or combine them with a wildcard in SourceArn.", len(d.Policy), maxPolicy))
	}
	text, err := json.Marshal(added)
	if err != nil {
		return err
	}
	return d.saveAndRespond(r, http.StatusCreated, struct{ Statement string }{string(text)})
}

func getPolicy(r *awsapi.Request) error {
	ref := refOf(r)
	d, statements, err := loadStatements(r, ref)
	if err != nil {
		return err
	}
	resource := d.qualifiedARN(r, ref.qualifier)
	text := policyText(slices.DeleteFunc(statements, func(s statement) bool { return s.Resource != resource }))
	if text == "" {
		return errNotFound.With("The resource you requested does not exist.")
	}
	return respond(r, http.StatusOK, map[string]string{"Policy": text, "RevisionId": d.revisionID()})
}

func removePermission(r *awsapi.Request) error {
	ref, sid := refOf(r), callOf(r).item
	d, statements, err := loadStatements(r, ref)
	if err != nil {
		return err
	}
	i := indexOfStatement(statements, sid, d.qualifiedARN(r, ref.qualifier))
	if i < 0 {
		return errNotFound.With("Statement " + sid + " is not found in resource policy.")
	}
	d.Policy = policyText(slices.Delete(statements, i, i+1))
	return d.saveAndRespond(r, http.StatusNoContent, nil)
}
