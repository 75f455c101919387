package sqsapi

import (
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/sqs"
)

func deleteQueue(r *request) error {
	queue := requestQueue(r)
	if err := checkRead(r, queue); err != nil {
		return err
	}
	_, err := awsapi.Do[any](r, sqs.DeleteQueue{Queue: queue})
	return err
}

func purgeQueue(r *request) error {
	queue := requestQueue(r)
	if err := checkRead(r, queue); err != nil {
		return err
	}
	_, err := awsapi.Do[any](r, sqs.PurgeQueue{Queue: queue})
	return err
}
