package httpapi

import "holdfast.internal/sqs"

func deleteQueue(r *request) error {
	queue := r.queue()
	if err := r.check(queue); err != nil {
		return err
	}
	_, err := do[any](r, sqs.DeleteQueue{Queue: queue})
	return err
}
