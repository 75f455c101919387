package raftfsm

import (
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// A policy can take many times the memory of its queue or topic, so setting one counts toward usage.Definitions.

// newPolicy returns the policy that a command sets on an existing queue or topic, or "" if it sets none.
func newPolicy(command any) string {
	switch c := command.(type) {
	case sqs.SetQueueAttributes:
		for _, a := range c.Attributes {
			if a.Name == sqs.Policy {
				return a.Value
			}
		}
	case sqs.ReplacePolicy:
		return c.New
	case sns.SetTopicAttributes:
		if c.Attribute.Name == sns.Policy {
			return c.Attribute.Value
		}
	case sns.ReplaceTopicPolicy:
		return c.New
	}
	return ""
}

func policyGrowth(old string, command any) usage.Amount {
	return usage.Amount{Memory: usage.PolicyMemory(newPolicy(command)) - usage.PolicyMemory(old)}
}

// Growth implements fsm.Updater.
func (s queueState) Growth(command any) (growth usage.Amount, isUpdate bool) {
	c, ok := command.(sqs.Command)
	if !ok || newPolicy(c) == "" {
		return growth, false
	}
	old, _ := s.Policy(c.Target())
	return policyGrowth(old, c), true
}

// Growth implements fsm.Updater.
func (s topicState) Growth(command any) (growth usage.Amount, isUpdate bool) {
	c, ok := command.(sns.Command)
	if !ok || newPolicy(c) == "" {
		return s.State.Growth(command)
	}
	old, _ := s.Policy(c.Target())
	return policyGrowth(old, c), true
}
