package schedulerapi

import (
	"holdfast.internal/httpapi/awsjson"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
	"holdfast.internal/internal/pure/arns"
)

// The account and region that the ARNs given to CheckSchedule must have.
const (
	checkAccount = "000000000000"
	checkRegion  = "us-east-1"
)

// CheckSchedule validates a name and the body of a CreateSchedule request, as far as that is
// possible without a cluster.
func CheckSchedule(name string, body []byte) error {
	in, err := offlineInput("CreateSchedule", name, body)
	if err != nil {
		return err
	}
	d, err := in.definition()
	if err == nil {
		_, err = d.plan(0)
	}
	return err
}

// CheckGroup validates the name and body of a CreateScheduleGroup request, as far as possible without a cluster.
func CheckGroup(name string, body []byte) error {
	in, err := offlineInput("CreateScheduleGroup", name, body)
	if err == nil {
		_, err = in.createGroup()
	}
	return err
}

func offlineInput(action, name string, body []byte) (input, error) {
	members, err := new(awsjson.Document).Parse(body)
	if err != nil {
		return input{}, awsapi.Malformed(err)
	}
	return input{awsshape.Read(members, errValidation), action, name, arns.Scope{Region: checkRegion}, checkAccount, true}, nil
}
