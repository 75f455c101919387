package httpapi

import (
	"cmp"
	"regexp"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"holdfast.internal/httpapi/audit"
	"holdfast.internal/internal/arns"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// trail is what the audit log needs of the answer to a request.
type trail struct {
	code, message string // of an error
	response      map[string]any
}

// audit gives the audit log a request that has been answered.
func (r *request) audit(status int) {
	log := r.server.config.Audit
	if log == nil || !log.Takes(isDataAction(r.name), r.trail.code != "") || r.onlyAsks() {
		return
	}
	e := audit.Event{
		Time: time.UnixMilli(int64(r.server.broker.Now())), Source: r.service() + ".amazonaws.com", Name: cmp.Or(r.name, "Unknown"),
		Identity: r.auditIdentity(), Region: r.settings.Region, Address: r.sourceIP(), UserAgent: string(r.http.UserAgent()),
		ErrorCode: r.trail.code, Response: r.trail.response, RequestID: string(r.id[:]), ReadOnly: isReadOnly(r.name), Data: isDataAction(r.name),
	}
	if status == fasthttp.StatusForbidden || status >= fasthttp.StatusInternalServerError {
		e.ErrorMessage = r.trail.message // other errors repeat the value that is wrong, whatever it is
	}
	e.Account = cmp.Or(e.Identity.Account, r.settings.Account)
	if r.call != nil {
		e.Account = r.call.Account
	}
	if r.in != nil {
		e.Request, e.Resources = r.auditParameters(), r.auditResources(e.Account)
	}
	if len(e.Resources) > 0 {
		e.Account = e.Resources[0].Account
	}
	log.Record(&e)
}

// onlyAsks reports whether the answer is the page of a link whose button is yet to be pressed.
func (r *request) onlyAsks() bool { return r.link != nil && r.trail.code == "" && !r.linkActs() }

func isDataAction(name string) bool {
	switch strings.TrimSuffix(name, "Batch") {
	case "SendMessage", "ReceiveMessage", "DeleteMessage", "ChangeMessageVisibility", "Publish":
		return true
	}
	return false
}

func isReadOnly(name string) bool {
	return strings.HasPrefix(name, "Get") || strings.HasPrefix(name, "List") || strings.HasPrefix(name, "Check")
}

// awsKeyID is the form of the ids that Holdfast and AWS make. An unknown id of another form is not
// logged: it may be a secret in the wrong place.
var awsKeyID = regexp.MustCompile(`^A[KS]IA[A-Z0-9]{16}$`)

// auditIdentity is who has called or, if the signature was refused, whose key it named.
func (r *request) auditIdentity() audit.Identity {
	if r.call != nil {
		return r.call.Identity
	}
	c := r.caller
	if !c.signed && r.enforced() && r.signatureRefused() {
		c = r.holderOf(string(r.credential.KeyID()))
	}
	switch {
	case c.user != nil:
		return audit.Identity{Type: audit.IAMUser, PrincipalID: c.user.ID, ARN: c.arn(r.settings.Partition), Account: c.account, KeyID: c.keyID, UserName: c.user.Name}
	case c.keyID != "":
		return audit.Identity{Type: audit.Root, PrincipalID: c.account, ARN: c.arn(r.settings.Partition), Account: c.account, KeyID: c.keyID}
	case c.signed:
		return audit.Identity{Type: audit.AWSAccount, Account: c.account}
	}
	return audit.Identity{Type: audit.Unknown, KeyID: string(awsKeyID.Find(r.credential.KeyID()))}
}

func (r *request) signatureRefused() bool {
	return r.trail.code == shapeOf(codeInvalidSignature).query || r.trail.code == shapeOf(codeUnrecognizedClient).query
}

// holderOf is whose key that is; zero if nobody's.
func (r *request) holderOf(keyID string) caller {
	if keyID != "" && keyID == r.server.config.RootKey.ID {
		return caller{account: r.settings.Account, keyID: keyID}
	}
	if user, _ := r.server.broker.Identities().Key(keyID); user != nil {
		return caller{account: user.Account, keyID: keyID, user: user}
	}
	return caller{}
}

// auditResources lists the queues or topics that a request names. A bare name is of that account.
func (r *request) auditResources(account string) (resources []audit.Resource) {
	text := func(parameter string) string {
		value, _ := r.in.Text(parameter)
		return value
	}
	queue := func(key sqs.QueueKey) {
		if key.Account = cmp.Or(key.Account, account); arns.IsAccountID(key.Account) && sqs.ValidQueueName(key.Name) {
			resources = append(resources, audit.Resource{ARN: r.queueARN(key), Account: key.Account, Type: "AWS::SQS::Queue"})
		}
	}
	topic := func(key sns.TopicKey) {
		if arns.IsAccountID(key.Account) && sns.ValidateTopicName(key.Name, sns.IsFIFO(key.Name)) == nil {
			resources = append(resources, audit.Resource{ARN: r.topicARN(key), Account: key.Account, Type: "AWS::SNS::Topic"})
		}
	}
	switch service := r.service(); {
	case r.name == "CreateQueue":
		queue(sqs.QueueKey{Name: text("QueueName")})
	case r.name == "GetQueueUrl":
		queue(sqs.QueueKey{Account: text("QueueOwnerAWSAccountId"), Name: text("QueueName")})
	case r.name == "CreateTopic":
		topic(sns.TopicKey{Account: account, Name: text("Name")})
	case strings.Contains(r.name, "MessageMoveTask"):
		for _, parameter := range []string{"SourceArn", "DestinationArn"} {
			a, _ := parseARN(text(parameter))
			queue(sqs.QueueKey{Account: a.Account, Name: a.Resource})
		}
	case service == serviceSQS:
		key, _ := parseQueueURL(text("QueueUrl"))
		queue(cmp.Or(key, r.path))
	case service == serviceSNS:
		for _, parameter := range []string{"TopicArn", "TargetArn", "ResourceArn", "SubscriptionArn"} {
			a, _ := arns.Parse(text(parameter))
			name, _, _ := strings.Cut(a.Resource, ":")
			topic(sns.TopicKey{Account: a.Account, Name: name})
		}
	}
	return resources
}
