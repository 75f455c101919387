package sns

// DryRunQuery asks how one page of a topic's subscriptions would handle a message, without publishing it.
type DryRunQuery struct {
	Topic TopicKey
	Entry PublishEntry // must include Content
	After SubscriptionPlace
	Limit int
}

// DryRun holds the data that Try collects for a DryRunQuery. It refers only to immutable values, so Forecasts, which
// can be slow, needs no lock.
type DryRun struct {
	More bool // more subscriptions follow this page

	content   []byte
	audience  []*subscription
	forecasts []Forecast // forecasts before filter policies are applied
}

// Forecast predicts how one subscription would handle a message.
type Forecast struct {
	ListedSubscription
	Fate    Fate
	Filter  FilterOutcome
	Lines   []FilterLine // lines of the subscription's filter policy
	Failure Outcome      // the reason, if Fate is WouldFail
}

// Fate is the predicted outcome of delivering a message to one subscription.
type Fate uint8

// The possible outcomes of a dry run.
const (
	WouldArrive Fate = iota // the copy would reach its queue or be sent to its endpoint
	WouldWaitForResume
	WouldWaitForReplay
	WouldFail
	WouldBeFiltered
	WouldBeDuplicate
	WouldBeUnconfirmed
	WouldBeWithheld // the EndingPoint of the ReplayPolicy has passed
)

// Try starts a dry run, or returns the error that the publish would get. The takes function returns the outcome that
// Outlet.Deliver would have for a queue. Try is read-only.
func (s *State) Try(at Moment, q DryRunQuery, takes func(QueueARN) Outcome) (*DryRun, *Error) {
	t, err := s.sound(q.Topic)
	if err != nil {
		return nil, err
	}
	entries := []PublishEntry{q.Entry}
	if err := s.checkPublish(&at, t, &PublishBatch{Topic: q.Topic, Entries: entries, Single: true}); err != nil {
		return nil, err
	}
	if err := t.checkQuotas(&at, t.stillFull(&at), entries, new(int)); err != nil {
		return nil, err
	}
	duplicate := false
	if IsFIFO(t.key.Name) {
		_, _, duplicate = t.original(&at, &q.Entry)
	}
	p := page{limit: q.Limit}
	p.fill(t, &t.directory, q.After)
	dryRun := &DryRun{More: p.result.More, content: q.Entry.Content}
	for _, listed := range p.result.Subscriptions {
		sub, v := t.ids[listed.Subscription], Forecast{ListedSubscription: listed, Fate: WouldBeDuplicate}
		if !duplicate {
			v.Fate, v.Failure = s.fateOf(&at, t, sub, takes)
		}
		dryRun.audience, dryRun.forecasts = append(dryRun.audience, sub), append(dryRun.forecasts, v)
	}
	return dryRun, nil
}

// fateOf mirrors the decisions of State.fan that do not depend on the message's content.
func (s *State) fateOf(at *Moment, t *topic, sub *subscription, takes func(QueueARN) Outcome) (Fate, Outcome) {
	switch r, o := t.replayOf(sub.id), t.outbox(sub.id); {
	case sub.pending():
		return WouldBeUnconfirmed, 0
	case r != nil && at.Now > r.end:
		return WouldBeWithheld, 0
	case r != nil && r.running:
		return WouldWaitForReplay, 0
	case sub.protocol == SQS:
		queue, _ := parseQueueARN(sub.endpoint)
		if outcome := takes(queue); outcome != Delivered {
			return WouldFail, outcome
		}
	case sub.protocol == SMS:
	case !sub.protocol.called() || at.Version < jobsVersion:
		return WouldFail, Unsuitable
	case o != nil && o.jobs.Len() >= s.jobLimits.perSubscription:
		return WouldFail, TooManyJobs
	case o != nil && o.paused:
		return WouldWaitForResume, 0
	}
	return WouldArrive, 0
}

// Forecasts evaluates the filter policies with the same code as a publish, and returns each subscription's forecast.
func (t *DryRun) Forecasts() []Forecast {
	f := &fanOut{record: appendStored(nil, &Stored{}, t.content)}
	f.parse()
	for i, sub := range t.audience {
		v := &t.forecasts[i]
		v.Filter, v.Lines = f.explain(sub)
		switch {
		case v.Fate == WouldBeDuplicate || v.Fate == WouldBeUnconfirmed || v.Fate == WouldBeWithheld:
		case v.Filter != Matched:
			v.Fate, v.Failure = WouldBeFiltered, 0
		case sub.protocol == SQS && sub.raw && !f.canBeRaw:
			v.Fate, v.Failure = WouldFail, Unsuitable
		}
	}
	return t.forecasts
}

// explain is like evaluate, but also returns the policy's lines, with those that did not match marked.
func (f *fanOut) explain(sub *subscription) (FilterOutcome, []FilterLine) {
	text, outcome := sub.value(FilterPolicyAttribute), f.evaluate(byteCostVersion, sub, new(int))
	if outcome != FilteredOutMessageAttributes && outcome != FilteredOutMessageBody {
		return outcome, FilterLines(text)
	}
	d, _ := f.payloads[f.stored.Message.Variant(sub.protocol)].document(sub.more.filter.scope)
	return outcome, sub.more.filter.explain(text, d)
}
