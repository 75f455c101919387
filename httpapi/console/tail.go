package console

import "holdfast.internal/httpapi/admin"

func tailPage(v *request) error {
	q := v.queueRef()
	if err := v.get(q.Path(), new(admin.QueueDetails)); err != nil {
		return err
	}
	return v.render(q.subview("tail.html", "Live tail", q))
}

func tailEvents(v *request) error { return v.pass(v.queueRef().Path("tail")) }
