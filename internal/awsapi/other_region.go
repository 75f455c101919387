package httpapi

import (
	"errors"
	"fmt"
	"strings"

	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// isOwnRegion reports whether a region that the request names is the cluster's. It notes any other.
func (r *request) isOwnRegion(region string) bool {
	r.noteOtherRegion(region)
	return region == r.settings.Region
}

// noteOtherRegion remembers a region for explainRegion, if it is valid and not the cluster's.
func (r *request) noteOtherRegion(region string) {
	if region != r.settings.Region && region != "" && isLabel(region) {
		r.otherRegion = region
	}
}

// explainRegion appends the cause to an error message if the request names another region, because
// AWS's messages blame the ARN or its owner. A request that is signed for the cluster's region
// would fail at AWS too, and gets AWS's message unchanged.
func (r *request) explainRegion(message string) string {
	if r.otherRegion == "" || r.signedRegion() == r.settings.Region {
		return message
	}
	return fmt.Sprintf("%[1]s (The request uses region %[2]s, but this cluster's region is %[3]s. "+
		"Use %[3]s in the client and in ARNs, or create the cluster with --region %[2]s.)", strings.TrimSpace(message), r.otherRegion, r.settings.Region)
}

func (r *request) signedRegion() string { return string(r.credential.Scope().Region) }

// explainSQS applies explainRegion to the SQS errors that another region can cause.
func (r *request) explainSQS(answer *sqsWireError, err error) *sqsWireError {
	// The foreign ARN is not in this request, but in the RedriveAllowPolicy that the client set earlier.
	if refusal, ok := errors.AsType[*sqs.Error](err); ok && refusal.Reason == sqs.ReasonRedriveNotAllowed {
		r.noteOtherRegion(r.signedRegion())
	}
	switch answer.Code {
	case sqs.InvalidParameterValue, sqs.ResourceNotFoundException, codeInvalidSignature:
		return &sqsWireError{Code: answer.Code, Message: r.explainRegion(answer.Message)}
	default:
		return answer
	}
}

// explainSNS is explainSQS for SNS, IAM and STS.
func (r *request) explainSNS(answer *snsWireError) *snsWireError {
	if answer.Code != sns.InvalidParameter && answer.Code != snsInvalidSignature {
		return answer
	}
	return &snsWireError{Code: answer.Code, Message: r.explainRegion(answer.Message)}
}
