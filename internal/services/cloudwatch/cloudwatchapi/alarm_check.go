package cloudwatchapi

import (
	"holdfast.internal/httpapi/awsjson"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/httpapi/awsshape"
)

// CheckAlarm validates a PutMetricAlarm request in JSON, as far as that is possible without a cluster.
func CheckAlarm(request []byte) error {
	members, err := new(awsjson.Document).Parse(request)
	if err != nil {
		return awsapi.Malformed(err)
	}
	_, err = readAlarm(awsshape.Read(members, errValidation))
	return err
}
