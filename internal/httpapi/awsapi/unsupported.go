package awsapi

import (
	"bytes"
	"cmp"
	"fmt"

	"holdfast.internal/httpapi/awsjson"
	"holdfast.internal/httpapi/awsquery"
	"holdfast.internal/internal/httpapi/awscbor"
)

// xmlError is the shape of a service's XML error document. A client displays only the shape that it expects.
type xmlError uint8

const (
	queryError xmlError = iota + 1
	ec2Error
	s3Error
)

// xmlServices lists the unsupported AWS services that use XML, by signing name. All others use JSON or CBOR.
var xmlServices = map[string]xmlError{
	"autoscaling": queryError, "cloudformation": queryError, "cloudfront": queryError, "cloudsearch": queryError,
	"elasticache": queryError, "elasticbeanstalk": queryError, "elasticloadbalancing": queryError, "rds": queryError,
	"redshift": queryError, "route53": queryError, "ses": queryError,
	"ec2": ec2Error,
	"s3":  s3Error, "s3express": s3Error, "s3-object-lambda": s3Error,
}

// serviceHints has the advice for services that tools call on the user's behalf, by signing name.
var serviceHints = map[string]string{
	"cloudformation": "CloudFormation, CDK and SAM cannot deploy to it. Create resources with holdfast apply, Terraform or an SDK.",
	"tagging":        "Use the tag actions of each resource's own service.",
}

// isForXMLService reports whether a Query request is signed for an unsupported service and has an API version that no
// supported service has. It must not run a supported action of the same name: ElastiCache has a CreateUser, like IAM.
func (r *Request) isForXMLService() bool {
	if xmlServices[string(r.credential.Scope().Service)] == 0 {
		return false
	}
	version, _ := r.In.Bytes("Version")
	for _, service := range r.Config.Services {
		if service.Version == string(version) {
			return false
		}
	}
	return len(version) > 0
}

// unsupportedService returns the name of the unsupported service that a failed request was meant for, or "". Without
// enforcement a signature for any service is accepted, so the signing name counts only if nothing else in the request
// points to a supported service.
func (r *Request) unsupportedService() string {
	if r.Action != unknownAction || r.call != nil || r.server.signedService(r.credential) != nil {
		return ""
	}
	h, signed := &r.HTTP.Request.Header, string(r.credential.Scope().Service)
	route, target := r.server.route(h), h.PeekCanonical(headerTarget)
	switch prefix := route.service.TargetPrefix; {
	case route.claimed, prefix != "" && bytes.HasPrefix(target, []byte(prefix)):
		return ""
	case xmlServices[signed] != 0:
		return signed
	case isMedia(h.PeekCanonical(headerContentType), formMedia), r.HTTP.QueryArgs().Has("Action"):
		return ""
	}
	if shape, _, ok := bytes.Cut(target, []byte(".")); ok && signed == "" { // some operations, such as those of Cognito, are never signed
		return string(shape)
	}
	return signed
}

// failUnsupported writes the error for a request to an unsupported service, in the protocol of that service.
func (r *Request) failUnsupported(service string) {
	e := new(Service).errorOf(UnknownOperation)
	e.Message = fmt.Sprintf("Holdfast does not support the AWS service %.64q. %s", service,
		cmp.Or(serviceHints[service], "Configure a different endpoint for it."))
	r.trail = trail{code: e.Code, message: e.Message}
	response, buf := &r.HTTP.Response, r.dropResponse()
	response.SetStatusCode(e.Status)
	switch shape := xmlServices[service]; {
	case string(r.HTTP.Request.Header.Peek(headerProtocol)) == cborProtocol:
		response.Header.SetContentType(awscbor.ContentType)
		response.Header.Set(headerProtocol, cborProtocol)
		buf = appendCBORError(buf, e)
	case shape == 0, isMedia(r.HTTP.Request.Header.PeekCanonical(headerContentType), jsonMediaPrefix):
		response.Header.SetContentType(awsjson.ContentType)
		response.Header.Set("x-amzn-ErrorType", conditions[UnknownOperation].localType)
		// The request may be from an SQS client with a mistyped target. Other clients must not get this header, because
		// boto3 prefers it to the error type.
		if len(r.credential) == 0 || len(r.HTTP.Request.Header.Peek("x-amzn-query-mode")) > 0 {
			response.Header.Set("x-amzn-query-error", e.Code+";"+awsquery.Party(true))
		}
		buf = AppendJSONError(buf, e)
	default:
		response.Header.SetContentType(awsquery.ContentType)
		buf = shape.append(buf, e, string(r.id[:]))
	}
	setBody(response, buf)
}

func (shape xmlError) append(buf []byte, e Error, requestID string) []byte {
	details := "<Code>" + e.Code + "</Code><Message>" + string(awsquery.AppendText(nil, e.Message)) + "</Message>"
	switch shape {
	case ec2Error:
		return fmt.Appendf(buf, "<Response><Errors><Error>%s</Error></Errors><RequestID>%s</RequestID></Response>", details, requestID)
	case s3Error:
		return fmt.Appendf(buf, "<Error>%s<RequestId>%s</RequestId></Error>", details, requestID)
	}
	return fmt.Appendf(buf, "<ErrorResponse><Error><Type>Sender</Type>%s</Error><RequestId>%s</RequestId></ErrorResponse>", details, requestID)
}
