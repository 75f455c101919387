// Package cloudwatchapi is the AWS API of CloudWatch metrics and alarms. Each action is written
// once, against package awsshape, and serves the JSON, CBOR and Query protocols.
package cloudwatchapi

import (
	"slices"

	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
)

// shapeName names the service in X-Amz-Target and in the paths of the CBOR protocol.
const shapeName = "GraniteServiceVersion20100801"

// Service returns the API.
func Service() *awsapi.Service {
	byName := awsapi.Actions("cloudwatch", slices.Concat(actions, unsupportedActions()))
	return &awsapi.Service{
		Name: "monitoring", Actions: byName,
		Claim: awsapi.ClaimCBOR(shapeName, byName), TargetPrefix: shapeName + ".",
		Version: "2010-08-01", Namespace: "http://monitoring.amazonaws.com/doc/2010-08-01/",
		ClaimsUnparsed: true, Bulk: true, ConditionKey: conditionKey,
		Code: errorOfCode, Message: errorMessage, AppendError: appendError, QueryCompatible: true,
		AuditResources: auditResources,
	}
}

func inputOf(r *awsapi.Request) awsshape.Input { return awsshape.Read(r.In, errValidation) }
