package console

import (
	"cmp"
	"slices"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/services/lambda/lambdaadmin"
	"holdfast.internal/trouble"
)

// queueView is the template data for queue.html.
type queueView struct {
	Ref      queueRef
	Queue    admin.QueueDetails
	Tasks    []admin.MoveTask
	Mappings lambdaadmin.MappingList
	Alarms   alarmCard
	Flow     *flowView
	Messages messageList
	Cells    map[string]string

	// The remaining fields are not loaded for polls.
	URL, ARN        string
	Trouble, Advice []findingRow
	Unexamined      error // why the findings could not be loaded
	Topics          admin.QueueTopics
	Denied          denials
	Edit, Pause     action
	MappingCard     mappingCard
	History         *charts
	encryptedAtRest bool
}

// IsDeadLetterQueue reports whether a queue or a subscription sends its dead letters here.
func (d *queueView) IsDeadLetterQueue() bool {
	return len(d.Queue.Sources) > 0 || len(d.Topics.DeadLetterSubscriptions) > 0
}

// HoldsDeadLetters reports whether the queue has dead letters now. This covers those of rules and schedules, which
// the queue's details do not name.
func (d *queueView) HoldsDeadLetters() bool {
	return slices.ContainsFunc(d.Trouble, func(f findingRow) bool { return f.Kind == "dead-letters" })
}

func queuePage(v *request) error {
	q := v.queueRef()
	data := &queueView{Ref: q}
	if err := cmp.Or(v.get(q.Path(), &data.Queue), v.get(q.Path("tasks"), &data.Tasks), v.getOptional(q.Path("mappings"), &data.Mappings)); err != nil {
		return err
	}
	data.Messages = v.listMessages(q, &data.Queue)
	data.Cells = data.cells(v.session.NowMS)
	addMappingCells(data.Cells, data.Mappings, v.session.NowMS)
	var err error
	if data.Alarms, err = v.alarmsOn("queue", q.Account, q.Name, data.Cells); err != nil {
		return err
	}
	if data.Flow, err = v.neighborhood(trouble.Subject{Type: trouble.QueueSubject, Account: q.Account, Name: q.Name}); err != nil {
		return err
	}
	if !v.polled() {
		data.URL, data.ARN = v.queueURL(q), v.session.Caller.ARNs().Queue(arns.Key{Account: q.Account, Name: q.Name})
		data.Trouble, data.Advice, data.Unexamined = v.queueFindings(q)
		data.Denied, data.Edit = v.denials(q), v.editQueueButton(q)
		data.Pause = v.pauseButton(q, data.Queue.Paused)
		data.MappingCard = v.mappingCard(data.Mappings.Mappings, viewQuery{"account": q.Account, "queue": q.Name}, data.Cells)
		data.encryptedAtRest = v.session.EncryptedAtRest()
		if err := v.get(q.Path("topics"), &data.Topics); err != nil {
			return err
		}
		if data.History, err = v.history(q.Path()); err != nil {
			return err
		}
	}
	return v.render(view{
		Template: "queue.html", Title: q.Name, Section: "queues", Crumbs: []crumb{{"Queues", "/queues"}}, SearchIn: q.String(), Data: data, Flow: data.Flow,
		Every: 2 * time.Second, Live: func() live { return live{Cells: data.Cells, Rows: data.Messages.rows()} },
	})
}

func (v *request) queueFindings(q queueRef) (urgent, advice []findingRow, err error) {
	var found trouble.Selection
	err = v.get("/trouble"+viewQuery{"account": q.Account, "queue": q.Name}.With("fresh", v.needsFresh()), &found)
	urgent, advice = splitAdvice(v.findingRows(found.Findings))
	return urgent, advice, err
}

func splitAdvice(findings []findingRow) (urgent, advice []findingRow) {
	for _, f := range findings {
		if f.Severity == trouble.Advice {
			advice = append(advice, f)
		} else {
			urgent = append(urgent, f)
		}
	}
	return urgent, advice
}
