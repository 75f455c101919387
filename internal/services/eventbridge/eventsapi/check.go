package eventsapi

import (
	"cmp"

	"holdfast.internal/httpapi/awsjson"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/pure/arns"
)

// The account and region that the ARNs given to CheckBus, CheckRule and CheckTargets must have.
const (
	checkAccount = "000000000000"
	checkRegion  = "us-east-1"
)

// CheckBus validates a CreateEventBus request in JSON, as far as that is possible without a cluster.
func CheckBus(request []byte) error { return check("CreateEventBus", request, readCreateBus) }

// CheckRule validates a PutRule request in JSON, as far as that is possible without a cluster.
func CheckRule(request []byte) error { return check("PutRule", request, readPutRule) }

// CheckTargets validates a PutTargets request in JSON, as far as that is possible without a cluster.
func CheckTargets(request []byte) error { return check("PutTargets", request, readPutTargets) }

func check[T any](action string, request []byte, read func(input) (T, error)) error {
	members, err := new(awsjson.Document).Parse(request)
	if err != nil {
		return awsapi.Malformed(err)
	}
	in := input{awsshape.Read(members, errValidation), action, arns.Scope{Region: checkRegion}, checkAccount}
	_, err = read(in)
	return cmp.Or(in.Err(), err)
}
