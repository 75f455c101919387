package raftfsm

import (
	"holdfast.internal/policy"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// permissions keeps the parsed access policies in step with the queues.
type permissions struct{ *policy.Cache }

// follow parses the policy that a command has given a queue. A publish to very many
// queues would else parse those of all, which takes several times as long as the
// copies.
func (p *permissions) follow(queues *sqs.State, c sqs.Command) {
	switch c.(type) { //nolint:gochecksumtype // the others leave policies as they are
	case sqs.CreateQueue, sqs.SetQueueAttributes, sqs.ReplacePolicy, sqs.DeleteQueue:
		text, _ := queues.Policy(c.Target())
		p.Set(c.Target(), text)
	}
}

// restart does the same for a state that takes the place of another.
func (p *permissions) restart(queues *sqs.State) {
	p.Cache = policy.NewCache()
	for queue, text := range queues.Policies {
		p.Set(queue, text)
	}
}

// maySend reports whether a queue with that access policy takes messages of a
// topic, and how many steps the decision counts, whether it was remembered or not. A
// queue without one takes all while policies are open, and none while they are
// enforced, as in AWS.
func (m *Machine) maySend(topic sns.TopicKey, queue sqs.QueueKey, text string) (allowed bool, steps int) {
	if text == "" {
		return m.state.settings.QueuePolicies == PoliciesOpen && m.state.settings.Access == PoliciesOpen, 0
	}
	return m.permissions.AllowsSend(text, m.state.settings.Region, topic, queue, m.state.now, m.state.settings.Version)
}
