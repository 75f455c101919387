package httpapi

import "holdfast.internal/sqs"

func purgeQueue(r *request) error {
	queue := r.queue()
	if err := r.check(queue); err != nil {
		return err
	}
	_, err := do[any](r, sqs.PurgeQueue{Queue: queue})
	return err
}
