package raftfsm

import (
	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
)

// Maximum lengths of the lists in SNS commands and results.
const (
	maxTopicAttributes = 64  // AWS has 26 settable attributes
	maxPage            = 100 // page size of all SNS list actions in AWS
)

// Fields that several commands share.

func topicKeyFields(f *fields.Walk, k sns.TopicKey) sns.TopicKey {
	k.Account = f.Name(k.Account)
	k.Name = f.Name(k.Name)
	return k
}

func topicAttributeFields(f *fields.Walk, a sns.Attribute) sns.Attribute {
	a.Name = sns.AttributeName(f.Name(string(a.Name)))
	a.Value = f.Text(a.Value)
	return a
}

func topicAttributesFields(f *fields.Walk, a []sns.Attribute) []sns.Attribute {
	return fields.List(f, a, maxTopicAttributes, topicAttributeFields)
}

func subscriptionPlaceFields(f *fields.Walk, p sns.SubscriptionPlace) sns.SubscriptionPlace {
	p.Topic = topicKeyFields(f, p.Topic)
	p.Protocol = sns.Protocol(f.Byte(byte(p.Protocol)))
	p.Endpoint = f.Text(p.Endpoint)
	f.Fixed(p.Subscription[:])
	return p
}

func topicErrorFields(f *fields.Walk, e sns.Error) sns.Error {
	e.Code = sns.Code(f.Name(string(e.Code)))
	e.Reason, e.Args = reasonFields(f, e.Reason, e.Args)
	if f.Since(2) {
		e.Where.Attributes = f.Bool(e.Where.Attributes)
		e.Where.Document = sns.AttributeName(f.Text(string(e.Where.Document)))
		e.Where.Line = f.Int(e.Where.Line)
		e.Where.Column = f.Int(e.Where.Column)
		e.Bounded = f.Bool(e.Bounded)
	}
	return e
}

// Topic commands.

func createTopicFields(f *fields.Walk, c sns.CreateTopic) sns.CreateTopic {
	c.Topic = topicKeyFields(f, c.Topic)
	c.Attributes = topicAttributesFields(f, c.Attributes)
	c.Tags = fields.List(f, c.Tags, maxTags, fields.Tag)
	c.DataProtectionPolicy = f.Text(c.DataProtectionPolicy)
	return c
}

func deleteTopicFields(f *fields.Walk, c sns.DeleteTopic) sns.DeleteTopic {
	c.Topic = topicKeyFields(f, c.Topic)
	return c
}

func listTopicsFields(f *fields.Walk, c sns.ListTopics) sns.ListTopics {
	c.Account = f.Name(c.Account)
	c.After = f.Text(c.After)
	c.Limit = f.Int(c.Limit)
	return c
}

func getTopicAttributesFields(f *fields.Walk, c sns.GetTopicAttributes) sns.GetTopicAttributes {
	c.Topic = topicKeyFields(f, c.Topic)
	return c
}

func setTopicAttributesFields(f *fields.Walk, c sns.SetTopicAttributes) sns.SetTopicAttributes {
	c.Topic = topicKeyFields(f, c.Topic)
	c.Attribute = topicAttributeFields(f, c.Attribute)
	return c
}

func replaceTopicPolicyFields(f *fields.Walk, c sns.ReplaceTopicPolicy) sns.ReplaceTopicPolicy {
	c.Topic = topicKeyFields(f, c.Topic)
	c.Old = f.Text(c.Old)
	c.New = f.Text(c.New)
	return c
}

func tagResourceFields(f *fields.Walk, c sns.TagResource) sns.TagResource {
	c.Topic = topicKeyFields(f, c.Topic)
	c.Tags = fields.List(f, c.Tags, maxTags, fields.Tag)
	return c
}

func untagResourceFields(f *fields.Walk, c sns.UntagResource) sns.UntagResource {
	c.Topic = topicKeyFields(f, c.Topic)
	c.Keys = fields.List(f, c.Keys, maxTagKeys, stringFields)
	return c
}

func listTagsForResourceFields(f *fields.Walk, c sns.ListTagsForResource) sns.ListTagsForResource {
	c.Topic = topicKeyFields(f, c.Topic)
	return c
}

func putDataProtectionPolicyFields(f *fields.Walk, c sns.PutDataProtectionPolicy) sns.PutDataProtectionPolicy {
	c.Topic = topicKeyFields(f, c.Topic)
	c.Policy = f.Text(c.Policy)
	return c
}

func getDataProtectionPolicyFields(f *fields.Walk, c sns.GetDataProtectionPolicy) sns.GetDataProtectionPolicy {
	c.Topic = topicKeyFields(f, c.Topic)
	return c
}

// Subscription commands.

func subscribeFields(f *fields.Walk, c sns.Subscribe) sns.Subscribe {
	c.Topic = topicKeyFields(f, c.Topic)
	f.Fixed(c.Subscription[:])
	c.Protocol = sns.Protocol(f.Byte(byte(c.Protocol)))
	c.Endpoint = f.Text(c.Endpoint)
	c.Attributes = topicAttributesFields(f, c.Attributes)
	c.Principal = f.Name(c.Principal)
	c.Owner = f.Name(c.Owner)
	f.Fixed(c.Token[:])
	return c
}

func confirmSubscriptionFields(f *fields.Walk, c sns.ConfirmSubscription) sns.ConfirmSubscription {
	c.Topic = topicKeyFields(f, c.Topic)
	f.Fixed(c.Token[:])
	c.Signed = f.Bool(c.Signed)
	c.AuthenticateOnUnsubscribe = f.Bool(c.AuthenticateOnUnsubscribe)
	return c
}

func unsubscribeFields(f *fields.Walk, c sns.Unsubscribe) sns.Unsubscribe {
	c.Topic = topicKeyFields(f, c.Topic)
	f.Fixed(c.Subscription[:])
	c.Signed = f.Bool(c.Signed)
	return c
}

func listSubscriptionsFields(f *fields.Walk, c sns.ListSubscriptions) sns.ListSubscriptions {
	c.Account = f.Name(c.Account)
	c.After = subscriptionPlaceFields(f, c.After)
	c.Limit = f.Int(c.Limit)
	return c
}

func listSubscriptionsByTopicFields(f *fields.Walk, c sns.ListSubscriptionsByTopic) sns.ListSubscriptionsByTopic {
	c.Topic = topicKeyFields(f, c.Topic)
	c.After = subscriptionPlaceFields(f, c.After)
	c.Limit = f.Int(c.Limit)
	return c
}

func getSubscriptionAttributesFields(f *fields.Walk, c sns.GetSubscriptionAttributes) sns.GetSubscriptionAttributes {
	c.Topic = topicKeyFields(f, c.Topic)
	f.Fixed(c.Subscription[:])
	return c
}

func setSubscriptionAttributesFields(f *fields.Walk, c sns.SetSubscriptionAttributes) sns.SetSubscriptionAttributes {
	c.Topic = topicKeyFields(f, c.Topic)
	f.Fixed(c.Subscription[:])
	c.Attribute = topicAttributeFields(f, c.Attribute)
	c.Reset = f.Bool(c.Reset)
	return c
}

// Message and account commands.

func publishBatchFields(f *fields.Walk, c sns.PublishBatch) sns.PublishBatch {
	c.Topic = topicKeyFields(f, c.Topic)
	c.Entries = fields.List(f, c.Entries, maxBatchEntries, publishEntryFields)
	c.Single = f.Bool(c.Single)
	return c
}

func publishEntryFields(f *fields.Walk, e sns.PublishEntry) sns.PublishEntry {
	f.Fixed(e.MessageID[:])
	e.Size = f.Int(e.Size)
	e.GroupID = f.Name(e.GroupID)
	e.DeduplicationID = f.Text(e.DeduplicationID)
	if f.Bool(e.SHA256 != [32]byte{}) {
		f.Fixed(e.SHA256[:])
	}
	return e
}

func setSMSAttributesFields(f *fields.Walk, c sns.SetSMSAttributes) sns.SetSMSAttributes {
	c.Account = f.Name(c.Account)
	c.Attributes = topicAttributesFields(f, c.Attributes)
	return c
}

func getSMSAttributesFields(f *fields.Walk, c sns.GetSMSAttributes) sns.GetSMSAttributes {
	c.Account = f.Name(c.Account)
	return c
}

// Command results.

func topicDoneFields(_ *fields.Walk, r sns.Done) sns.Done { return r }

func listTopicsResultFields(f *fields.Walk, r sns.ListTopicsResult) sns.ListTopicsResult {
	r.Names = fields.List(f, r.Names, maxPage, stringFields)
	r.More = f.Bool(r.More)
	return r
}

func getTopicAttributesResultFields(f *fields.Walk, r sns.GetTopicAttributesResult) sns.GetTopicAttributesResult {
	r.Attributes = topicAttributesFields(f, r.Attributes)
	r.Confirmed = f.Int(r.Confirmed)
	r.Pending = f.Int(r.Pending)
	r.Deleted = f.Int(r.Deleted)
	return r
}

func replaceTopicPolicyResultFields(f *fields.Walk, r sns.ReplaceTopicPolicyResult) sns.ReplaceTopicPolicyResult {
	r.Replaced = f.Bool(r.Replaced)
	r.Policy = f.Text(r.Policy)
	return r
}

func listTagsForResourceResultFields(f *fields.Walk, r sns.ListTagsForResourceResult) sns.ListTagsForResourceResult {
	r.Tags = fields.List(f, r.Tags, maxTags, fields.Tag)
	return r
}

func getDataProtectionPolicyResultFields(f *fields.Walk, r sns.GetDataProtectionPolicyResult) sns.GetDataProtectionPolicyResult {
	r.Policy = f.Text(r.Policy)
	return r
}

func subscribeResultFields(f *fields.Walk, r sns.SubscribeResult) sns.SubscribeResult {
	f.Fixed(r.Subscription[:])
	r.Pending = f.Bool(r.Pending)
	return r
}

func confirmSubscriptionResultFields(f *fields.Walk, r sns.ConfirmSubscriptionResult) sns.ConfirmSubscriptionResult {
	r.Topic = topicKeyFields(f, r.Topic)
	f.Fixed(r.Subscription[:])
	return r
}

func listSubscriptionsResultFields(f *fields.Walk, r sns.ListSubscriptionsResult) sns.ListSubscriptionsResult {
	r.Subscriptions = fields.List(f, r.Subscriptions, maxPage, listedSubscriptionFields)
	r.More = f.Bool(r.More)
	return r
}

func listedSubscriptionFields(f *fields.Walk, s sns.ListedSubscription) sns.ListedSubscription {
	s.Topic = topicKeyFields(f, s.Topic)
	f.Fixed(s.Subscription[:])
	s.Owner = f.Name(s.Owner)
	s.Protocol = sns.Protocol(f.Byte(byte(s.Protocol)))
	s.Endpoint = f.Text(s.Endpoint)
	s.Pending = f.Bool(s.Pending)
	return s
}

func getSubscriptionAttributesResultFields(f *fields.Walk, r sns.GetSubscriptionAttributesResult) sns.GetSubscriptionAttributesResult {
	r.ListedSubscription = listedSubscriptionFields(f, r.ListedSubscription)
	r.Principal = f.Text(r.Principal)
	r.Authenticated = f.Bool(r.Authenticated)
	r.Attributes = topicAttributesFields(f, r.Attributes)
	r.TopicPolicy = f.Text(r.TopicPolicy)
	return r
}

func publishBatchResultFields(f *fields.Walk, r sns.PublishBatchResult) sns.PublishBatchResult {
	r.Entries = fields.List(f, r.Entries, maxBatchEntries, publishResultFields)
	return r
}

func publishResultFields(f *fields.Walk, r sns.PublishResult) sns.PublishResult {
	f.Fixed(r.MessageID[:])
	r.SequenceNumber = f.U64(r.SequenceNumber)
	r.Body = f.U64(r.Body)
	r.Copies = f.Int(r.Copies)
	return r
}

func getSMSAttributesResultFields(f *fields.Walk, r sns.GetSMSAttributesResult) sns.GetSMSAttributesResult {
	r.Attributes = topicAttributesFields(f, r.Attributes)
	return r
}
