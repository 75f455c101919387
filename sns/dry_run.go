package sns

// DryRunQuery asks what a page of a topic's subscriptions would do with a message.
type DryRunQuery struct {
	Topic TopicKey
	Entry PublishEntry // with its Content
	After SubscriptionPlace
	Limit int
}

// DryRun is what the state has to say to a DryRunQuery. It refers to nothing that changes,
// so that Forecasts, which may take long, needs no lock.
type DryRun struct {
	More bool // there are subscriptions behind this page

	content   []byte
	audience  []*subscription
	forecasts []Forecast // as if there were no filters
}

// Forecast is what a subscription would do with a message.
type Forecast struct {
	ListedSubscription
	Fate    Fate
	Filter  FilterOutcome
	Lines   []FilterLine // of its filter policy
	Failure Outcome      // of WouldFail
}

// Fate is what would become of a copy.
type Fate uint8

// The fates.
const (
	WouldArrive Fate = iota // in its queue, or be sent to its endpoint
	WouldWaitForResume
	WouldWaitForReplay
	WouldFail
	WouldBeFiltered
	WouldBeDuplicate
	WouldBeUnconfirmed
	WouldBeWithheld // the EndingPoint of the ReplayPolicy has passed
)

// Try begins a trial, or refuses as a publish would be refused. takes says what
// Outlet.Deliver would answer for a queue. It only reads.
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

// fateOf follows State.fan as far as that does not look at the message.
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

// Forecasts holds the message against the filter policies, with the code of a publish.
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

// explain is evaluate, with the lines of the policy.
func (f *fanOut) explain(sub *subscription) (FilterOutcome, []FilterLine) {
	text, outcome := sub.value(FilterPolicyAttribute), f.evaluate(byteCostVersion, sub, new(int))
	if outcome != FilteredOutMessageAttributes && outcome != FilteredOutMessageBody {
		return outcome, FilterLines(text)
	}
	d, _ := f.payloads[f.stored.Message.Variant(sub.protocol)].document(sub.more.filter.scope)
	return outcome, sub.more.filter.explain(text, d)
}
