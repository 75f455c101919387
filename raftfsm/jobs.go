package raftfsm

import (
	"fmt"

	"holdfast.internal/sns"
)

// JobsChanged returns a channel, for one receiver, that is signaled after a batch increases sns.State.Revision.
func (m *Machine) JobsChanged() <-chan struct{} { return m.jobsChanged }

// announceJobs signals JobsChanged if the SNS state's revision differs from revision.
func (m *Machine) announceJobs(revision uint64) {
	if m.state.topics.Revision() == revision {
		return
	}
	select {
	case m.jobsChanged <- struct{}{}:
	default:
	}
}

// Rendered is the rendered message of a pending delivery.
type Rendered struct {
	sns.Stored
	Content []byte // the payload sent to the endpoint; identical on every attempt
}

// Render pins the stored record of a pending delivery, and returns a function that reads, renders and signs it. The
// function may be called at any time, from any goroutine.
func (v View) Render(c *sns.Call) func() (Rendered, error) {
	m, settings := v.machine, v.state.settings
	if c.Kind != sns.Notification {
		return func() (Rendered, error) { return m.renderCall(settings, c, c.ConfirmationIn(settings.ARNs())) }
	}
	fetch, ok := m.bodies.Pin(c.Body)
	return func() (Rendered, error) {
		if !ok {
			return Rendered{}, fmt.Errorf("fetch body %d: %w", c.Body, ErrNoBody)
		}
		record, err := fetch()
		if err != nil {
			return Rendered{}, err
		}
		stored, err := sns.ParseStored(record)
		if err != nil {
			return Rendered{}, fmt.Errorf("render body %d: %w", c.Body, err)
		}
		return m.renderCall(settings, c, stored)
	}
}

func (m *Machine) renderCall(s *Settings, c *sns.Call, stored sns.Stored) (_ Rendered, err error) {
	e := m.envelopeOf(s, &stored, c.Subscription.ID, c.Protocol)
	switch key := s.signingKeyAt(stored.At); {
	case key == nil || !c.Signed():
	case c.Kind == sns.Notification:
		e.Signature, err = m.signPublish(key, c.Body, &stored, c.Protocol)
	default:
		e.Signature, err = m.sign(key, &stored, c.AppendStringToSign(nil, &stored, &e))
	}
	if err != nil {
		return Rendered{}, err
	}
	return Rendered{Stored: stored, Content: c.Content(&stored, &e)}, nil
}
