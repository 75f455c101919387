package raftfsm

import (
	"math"

	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
)

func subscriptionKeyFields(f *fields.Walk, k sns.SubscriptionKey) sns.SubscriptionKey {
	k.Topic = topicKeyFields(f, k.Topic)
	f.Fixed(k.ID[:])
	return k
}

// reportAttemptsFields walks a ReportAttempts. A topic or detail that equals the previous report's is omitted.
func reportAttemptsFields(f *fields.Walk, c sns.ReportAttempts) sns.ReportAttempts {
	var last sns.Report
	c.Reports = fields.List(f, c.Reports, sns.MaxReports, func(f *fields.Walk, r sns.Report) sns.Report {
		if f.Bool(r.Subscription.Topic != last.Subscription.Topic) {
			last.Subscription.Topic = topicKeyFields(f, r.Subscription.Topic)
		}
		if f.Bool(r.Detail != last.Detail) {
			last.Detail = f.Text(r.Detail)
		}
		r.Subscription.Topic, r.Detail = last.Subscription.Topic, last.Detail
		f.Fixed(r.Subscription.ID[:])
		r.Job = f.U64(r.Job)
		r.Attempt = f.U32(r.Attempt)
		r.Verdict = sns.Verdict(f.Byte(byte(r.Verdict)))
		r.Status = fields.UpTo(f, r.Status, math.MaxUint16)
		return r
	})
	return c
}

func reportAttemptsResultFields(f *fields.Walk, r sns.ReportAttemptsResult) sns.ReportAttemptsResult {
	r.Applied = f.Int(r.Applied)
	return r
}

func unsubscribeByLinkFields(f *fields.Walk, c sns.UnsubscribeByLink) sns.UnsubscribeByLink {
	c.Topic = topicKeyFields(f, c.Topic)
	f.Fixed(c.Subscription[:])
	f.Fixed(c.Token[:])
	return c
}

func retryJobsResultFields(f *fields.Walk, r sns.RetryJobsResult) sns.RetryJobsResult {
	r.Retried = f.Int(r.Retried)
	r.Next = f.U64(r.Next)
	return r
}

func retryJobFields(f *fields.Walk, c sns.RetryJob) sns.RetryJob {
	c.Subscription = subscriptionKeyFields(f, c.Subscription)
	c.Job = f.U64(c.Job)
	return c
}

func retryJobsFields(f *fields.Walk, c sns.RetryJobs) sns.RetryJobs {
	c.Subscription = subscriptionKeyFields(f, c.Subscription)
	c.After = f.U64(c.After)
	return c
}

func dropJobFields(f *fields.Walk, c sns.DropJob) sns.DropJob {
	c.Subscription = subscriptionKeyFields(f, c.Subscription)
	c.Job = f.U64(c.Job)
	return c
}

func pauseSubscriptionFields(f *fields.Walk, c sns.PauseSubscription) sns.PauseSubscription {
	c.Subscription = subscriptionKeyFields(f, c.Subscription)
	c.Paused = f.Bool(c.Paused)
	return c
}

func startRedriveFields(f *fields.Walk, c sns.StartRedrive) sns.StartRedrive {
	c.Subscription = subscriptionKeyFields(f, c.Subscription)
	c.Rate = f.Int(c.Rate)
	f.Fixed(c.Former[:])
	return c
}

func stopRedriveFields(f *fields.Walk, c sns.StopRedrive) sns.StopRedrive {
	c.Subscription = subscriptionKeyFields(f, c.Subscription)
	return c
}
