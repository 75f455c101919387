package sns

// Checkup holds the facts about a topic that are needed to diagnose problems with it.
type Checkup struct {
	Topic        TopicKey
	Damaged      bool
	MaxSize      int
	HasKMSKey    bool
	Policy       string    // empty if the topic has the default policy
	LegacyPolicy bool      // see State.HasLegacyPolicy
	Confirmed    int       // number of confirmed subscriptions
	Routes       []Route   // routes of the first maxRoutes confirmed subscriptions
	Stalled      []Stalled // at most maxRoutes stalled subscriptions
}

// Stalled is a subscription that is paused, or has pending deliveries to a failing endpoint.
type Stalled struct {
	Subscription SubscriptionID
	Jobs         int
	Paused       bool
	Health       Health
	BreakerOpen  bool // set by the caller, because State does not track circuit breakers
}

// Route names what receives the copies for a confirmed subscription.
type Route struct {
	Subscription SubscriptionID
	Owner        string // account that owns the subscription
	Protocol     Protocol
	Endpoint     string   // not masked
	Queue        QueueARN // zero unless the protocol is SQS
	DeadLetters  QueueARN // zero without a RedrivePolicy
}

// Checkups returns a page of the topics whose keys follow after, each with at most maxRoutes routes. The page ends once
// its topics, routes and stalled subscriptions add up to size. It is read-only.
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
		route := Route{Subscription: sub.id, Owner: sub.owner, Protocol: sub.protocol, Endpoint: sub.endpoint, DeadLetters: sub.extra().redrive}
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
