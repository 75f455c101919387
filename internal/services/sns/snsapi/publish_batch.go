package snsapi

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"holdfast.internal/httpapi/draft"
	"holdfast.internal/httpapi/wire"
	"holdfast.internal/httpapi/words"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/sns"
)

var (
	publishEntries    = wire.List{Query: "PublishBatchRequestEntries", Member: "member"}
	successfulEntries = wire.List{Query: "Successful", Member: "member"}
	refusedEntries    = wire.List{Query: "Failed", Member: "member"}
)

func publishBatch(r *request) error {
	topic, err := topicParameter(r, "TopicArn")
	if err != nil {
		return err
	}
	entries, _ := r.In.Structs(publishEntries)
	ids := make([]string, len(entries))
	drafts := make([]*draft.Draft, len(entries))
	var found violations
	for i, in := range entries {
		id, ok := in.Text("Id")
		path := fmt.Sprintf("publishBatchRequestEntries.%d.member.", i+1)
		if !ok {
			found.missing(path + "id")
		}
		ids[i] = id
		drafts[i] = readDraft(r, in, topic, path, &found)
	}
	if err := r.In.Err(); err != nil {
		return awsapi.Malformed(err)
	}
	if err := found.err(); err != nil {
		return err
	}
	if refusal := validateEntryIDs(ids); refusal != nil {
		return refusal
	}
	for _, d := range drafts {
		if d.Refusal != nil {
			return refuseTo(r, topic, d.Refusal)
		}
	}
	return publishDrafts(r, topic, ids, drafts)
}

// validateEntryIDs makes the checks that fail a whole batch before the topic is looked up (AWS recordings
// test_publish_batch_exceptions, test_publish_batch_invalid_entry_id).
func validateEntryIDs(ids []string) *sns.Error {
	switch {
	case len(ids) > sns.MaxBatchEntries:
		return sns.Refuse(sns.TooManyEntriesInBatchRequest, sns.ReasonTooManyEntries)
	case len(ids) == 0:
		return sns.Refuse(sns.EmptyBatchRequest, sns.ReasonEmptyBatch)
	}
	for i, id := range ids {
		switch {
		case slices.Contains(ids[:i], id):
			return sns.Refuse(sns.BatchEntryIDsNotDistinct, sns.ReasonRepeatedEntryID)
		case id == "" || strings.ContainsFunc(id, func(c rune) bool { return !draft.IsNameRune(c) }):
			return sns.Refuse(sns.InvalidBatchEntryID, sns.ReasonEntryIDCharacter, id)
		case utf8.RuneCountInString(id) > sns.MaxBatchEntryID:
			return sns.Refuse(sns.InvalidBatchEntryID, sns.ReasonEntryIDTooLong, id)
		}
	}
	return nil
}

// publishDrafts publishes the entries that passed validation in one command, and writes the response.
func publishDrafts(r *request, topic sns.TopicKey, ids []string, drafts []*draft.Draft) error {
	c := sns.PublishBatch{Topic: topic}
	var contents [][]byte
	var failed []*draft.Draft
	for _, d := range drafts {
		if d.Failure != nil {
			failed = append(failed, d)
			continue
		}
		entry, content := d.Finish(topic, r.Buffer)
		c.Entries, contents = append(c.Entries, entry), append(contents, content)
	}
	if err := checkFailed(r, topic, failed); err != nil {
		return err
	}
	var done sns.PublishBatchResult
	if len(c.Entries) > 0 {
		var err error
		if done, err = awsapi.Do[sns.PublishBatchResult](r, c, contents...); err != nil {
			return err
		}
	}
	writeSuccessful(r, topic, ids, drafts, done.Entries)
	writeRefused(r, ids, drafts)
	return nil
}

// checkFailed checks the entries that failed validation for errors that fail the whole batch. The state machine makes
// this check for the other entries, but never sees the failed ones.
func checkFailed(r *request, topic sns.TopicKey, failed []*draft.Draft) error {
	if len(failed) == 0 {
		return nil
	}
	found, err := awsapi.Do[sns.GetTopicAttributesResult](r, sns.GetTopicAttributes{Topic: topic})
	if err != nil {
		return err
	}
	contentBased := slices.Contains(found.Attributes, sns.Attribute{Name: sns.ContentBasedDeduplication, Value: "true"})
	for _, d := range failed {
		if refusal := sns.CheckIDs(topic, contentBased, d.Message.GroupID, d.Message.DeduplicationID); refusal != nil {
			return refusal
		}
	}
	return nil
}

func writeSuccessful(r *request, topic sns.TopicKey, ids []string, drafts []*draft.Draft, done []sns.PublishResult) {
	r.Out.OpenList(successfulEntries)
	for i, d := range drafts {
		if d.Failure != nil {
			continue
		}
		r.Out.OpenStruct(successfulEntries)
		r.Out.Text("Id", ids[i])
		writePublished(r, topic, &done[0])
		r.Out.CloseStruct(successfulEntries)
		done = done[1:]
	}
	r.Out.CloseList(successfulEntries)
}

func writeRefused(r *request, ids []string, drafts []*draft.Draft) {
	r.Out.OpenList(refusedEntries)
	for i, d := range drafts {
		if d.Failure == nil {
			continue
		}
		r.Out.OpenStruct(refusedEntries)
		r.Out.Text("Id", ids[i])
		r.Out.Text("Code", string(d.Failure.Code))
		r.Out.Text("Message", awsapi.Bounded(words.SNS(d.Failure)))
		r.Out.Bool("SenderFault", shapeOf(d.Failure.Code).Status < 500)
		r.Out.CloseStruct(refusedEntries)
	}
	r.Out.CloseList(refusedEntries)
}
