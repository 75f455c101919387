package sns

// Checkup is what it takes to tell whether something is wrong with a topic.
type Checkup struct {
	Topic        TopicKey
	Damaged      bool
	MaxSize      int
	HasKMSKey    bool
	Policy       string    // empty: the default policy
	LegacyPolicy bool      // see State.HasLegacyPolicy
	Confirmed    int       // subscriptions
	Routes       []Route   // of the first of them
	Stalled      []Stalled // as many at most
}

// Stalled is a subscription that is paused, or has pending deliveries to a failing endpoint.
type Stalled struct {
	Subscription SubscriptionID
	Jobs         int
	Paused       bool
	Health       Health
	BreakerOpen  bool // set by the caller: State knows no circuit breakers
}

// Route is where the copies for a confirmed subscription go.
type Route struct {
	Subscription SubscriptionID
	Owner        string   // account
	Queue        QueueARN // zero unless the protocol is SQS
	DeadLetters  QueueARN // zero without a RedrivePolicy
}

// Checkups describes topics behind a key, in the order of their keys, each with at most
// maxRoutes routes. The page ends with the topic that brings it to size topics and routes.
// It only reads.
func (s *State) Checkups(after TopicKey, size, maxRoutes int) (page []*Checkup) {
	for t := range s.directory.From(&topic{header: header{key: after}}) {
		if t.key == after {
			continue
		}
		c := t.checkup(maxRoutes)
		page = append(page, c)
		if size -= 1 + len(c.Routes) + len(c.Stalled); size <= 0 {
			break
		}
	}
	return page
}

func (t *topic) checkup(maxRoutes int) *Checkup {
	c := &Checkup{
		Topic: t.key, Damaged: t.damaged, MaxSize: int(t.settings.maxSize), HasKMSKey: t.attributes.value(KmsMasterKeyID) != "",
		Policy: t.attributes.value(Policy), LegacyPolicy: t.legacyPolicy,
		Confirmed: t.receivers.Len(), Routes: make([]Route, 0, min(maxRoutes, t.receivers.Len())),
	}
	for sub := range t.receivers.All {
		if len(c.Routes) == maxRoutes {
			break
		}
		route := Route{Subscription: sub.id, Owner: sub.owner, DeadLetters: sub.extra().redrive}
		if sub.protocol == SQS {
			route.Queue, _ = parseQueueARN(sub.endpoint)
		}
		c.Routes = append(c.Routes, route)
	}
	c.Stalled = t.stalled(maxRoutes)
	return c
}

func (t *topic) stalled(limit int) (list []Stalled) {
	if t.jobs == nil {
		return nil
	}
	for o := range t.jobs.outboxes.All {
		if len(list) == limit {
			break
		}
		failing := o.jobs.Len() > 0 && o.health.Failures > 0 && !o.subscription().pending()
		if failing || o.paused && o.departed == nil {
			list = append(list, Stalled{Subscription: o.id, Jobs: o.jobs.Len(), Paused: o.paused, Health: o.health})
		}
	}
	return list
}
