package lambdaapi

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/services/lambda"
	"holdfast.internal/sqs"
)

const maxPage = 100

// pathKey returns the key of the mapping whose UUID is in the URL path.
func pathKey(r *awsapi.Request) lambda.Key {
	return lambda.Key{Account: r.Caller.Account, UUID: callOf(r).Name}
}

// sourceQueue returns the queue that an ARN names, which must be in the caller's account.
func sourceQueue(r *awsapi.Request, arn string) (sqs.QueueKey, error) {
	switch a, ok := arns.Parse(arn); {
	case !ok || a.Service != "sqs" || !sqs.ValidQueueName(a.Resource):
		return sqs.QueueKey{}, errInvalidParameter.With("Unrecognized event source.")
	case !r.IsOwnRegion(a.Region):
		return sqs.QueueKey{}, errInvalidParameter.With(r.ExplainRegion("The event source must be in the same region as the function."))
	case a.Account != r.Caller.Account:
		return sqs.QueueKey{}, errInvalidParameter.With("The event source must be in the caller's account, " + r.Caller.Account + ".")
	default:
		return sqs.QueueKey{Account: a.Account, Name: a.Resource}, nil
	}
}

func createMapping(r *awsapi.Request) error {
	in := &callOf(r).body
	v := in.violations()
	v.required("functionName", in.FunctionName != nil)
	queue, sourceErr := sourceQueue(r, in.EventSourceARN)
	tags, tagsErr := checkedTags(in.Tags)
	if err := cmp.Or(v.err(), sourceErr, in.checkAppliesToSQS(), tagsErr); err != nil {
		return err
	}
	config := in.applyTo(lambda.Config{Enabled: true, BatchSize: defaultBatchSize})
	config.Function = *in.FunctionName
	if err := CheckConfig(config, queue.Name); err != nil {
		return err
	}
	config.Function = localFunction(r, config.Function)
	if err := checkRunnable(r, queue, config.Function); err != nil {
		return err
	}
	key := lambda.Key{Account: r.Caller.Account, UUID: string(wire.AppendUUID(nil, r.Config.NewID()))}
	c := lambda.CreateMapping{Key: key, QueueName: queue.Name, Config: config, Tags: tags}
	m, err := write(r, c, lambda.CreateMappingAs{CreateMapping: c, Writer: writer(r)})
	if err != nil {
		return explainConflict(err, r.Settings.ARNs().Queue(queue), config.Function)
	}
	callOf(r).created = m.UUID
	return respond(r, http.StatusAccepted, configurationOf(r.Settings.ARNs(), m))
}

func updateMapping(r *awsapi.Request) error {
	in := &callOf(r).body
	if err := cmp.Or(in.violations().err(), in.checkAppliesToSQS()); err != nil {
		return err
	}
	old, err := mappingToUpdate(r)
	if err != nil {
		return err
	}
	config := in.applyTo(old.Config)
	if err := CheckConfig(config, old.QueueName); err != nil {
		return err
	}
	if in.FunctionName != nil {
		config.Function = localFunction(r, *in.FunctionName)
	}
	// A mapping can be disabled even if its queue or function is gone.
	if config.Enabled || config.Function != old.Function {
		if err := checkRunnable(r, old.Queue(), config.Function); err != nil {
			return err
		}
	}
	c := lambda.UpdateMapping{Key: old.Key, Revision: old.Revision, Config: config}
	m, err := write(r, c, lambda.UpdateMappingAs{UpdateMapping: c, Writer: writer(r)})
	if err != nil {
		return explainConflict(err, r.Settings.ARNs().Queue(old.Queue()), config.Function)
	}
	return respond(r, http.StatusAccepted, configurationOf(r.Settings.ARNs(), m))
}

// write proposes withWriter, or plain if the cluster's state version is too old to record a mapping's writer.
func write(r *awsapi.Request, plain, withWriter any) (lambda.Mapping, error) {
	if r.Settings.Version < lambda.WriterVersion {
		return awsapi.Do[lambda.Mapping](r, plain)
	}
	return awsapi.Do[lambda.Mapping](r, withWriter)
}

// mappingToUpdate returns the mapping as authorization saw it, so that an update cannot change a later revision.
func mappingToUpdate(r *awsapi.Request) (lambda.Mapping, error) {
	if !r.Enforced() {
		return awsapi.Do[lambda.Mapping](r, lambda.GetMapping{Key: pathKey(r)})
	}
	if m := callOf(r).authorized; m != nil {
		return *m, nil
	}
	return lambda.Mapping{}, &lambda.Error{Code: lambda.NotFound}
}

// checkRunnable checks that the function and queue exist, and that the visibility timeout covers the function's
// timeout. As in AWS, either may change later, so the state machine does not repeat the check.
func checkRunnable(r *awsapi.Request, queue sqs.QueueKey, function string) error {
	if err := r.State.Sync(r.Context()); err != nil { // the command's preconditions do not detect stale settings
		return err
	}
	f := r.Functions().Named(r.Caller.Account, function)
	if !f.HasURL() {
		return errInvalidParameter.With("Function does not exist. " + bindAdvice(r, function))
	}
	timeout := f.InvokeTimeout
	attributes, err := awsapi.Do[sqs.GetQueueAttributesResult](r, sqs.GetQueueAttributes{Queue: queue})
	if e, ok := errors.AsType[*sqs.Error](err); ok && e.Code == sqs.QueueDoesNotExist {
		return errInvalidParameter.With("Error occurred while ReceiveMessage. SQS Error Code: AWS.SimpleQueueService.NonExistentQueue. " +
			"SQS Error Message: The specified queue does not exist.")
	}
	if err != nil {
		return err
	}
	if err := checkExecutionRole(r, queue, &f); err != nil {
		return err
	}
	i := slices.IndexFunc(attributes.Attributes, func(a sqs.Attribute) bool { return a.Name == "VisibilityTimeout" })
	visibility, err := strconv.Atoi(attributes.Attributes[i].Value)
	if err == nil && time.Duration(visibility)*time.Second < timeout {
		return errInvalidParameter.With(fmt.Sprintf("Queue visibility timeout: %d seconds is less than Function timeout: %d seconds", visibility, ceilSeconds(timeout)))
	}
	return err
}

func getMapping(r *awsapi.Request) error {
	return respondWithMapping(r, http.StatusOK, lambda.GetMapping{Key: pathKey(r)})
}

func deleteMapping(r *awsapi.Request) error {
	return respondWithMapping(r, http.StatusAccepted, lambda.DeleteMapping{Key: pathKey(r)})
}

func respondWithMapping(r *awsapi.Request, status int, command any) error {
	if _, ok := wire.ParseUUID(pathKey(r).UUID); !ok { // keeps an arbitrarily long path out of the Raft log
		return &lambda.Error{Code: lambda.NotFound}
	}
	m, err := awsapi.Do[lambda.Mapping](r, command)
	if err != nil {
		return err
	}
	return respond(r, status, configurationOf(r.Settings.ARNs(), m))
}

func listMappings(r *awsapi.Request) error {
	list, possible, err := listCommand(r)
	var page lambda.Page
	if err == nil && possible {
		page, err = awsapi.Do[lambda.Page](r, list)
	}
	if err != nil {
		return err
	}
	response := struct {
		EventSourceMappings []configuration
		NextMarker          string `json:",omitempty"`
	}{EventSourceMappings: []configuration{}}
	for _, m := range page.Mappings {
		response.EventSourceMappings = append(response.EventSourceMappings, configurationOf(r.Settings.ARNs(), m))
	}
	if page.More {
		response.NextMarker = awsapi.PageToken(lambda.Name, page.Mappings[len(page.Mappings)-1].UUID)
	}
	return respond(r, http.StatusOK, response)
}

// listCommand builds the command from the query string. possible is false if no mapping can match the filters.
func listCommand(r *awsapi.Request) (list lambda.ListMappings, possible bool, err error) {
	query := callOf(r).Query
	list, possible = lambda.ListMappings{Account: r.Caller.Account, Limit: maxPage}, true
	var v violations
	if query.Has("MaxItems") {
		n, err := strconv.Atoi(query.Get("MaxItems"))
		if err != nil {
			return list, false, awsapi.MalformedRequest.With("MaxItems must be an integer.")
		}
		v.between("maxItems", &n, 1, 10_000)
		list.Limit = min(n, maxPage)
	}
	if function := query.Get("FunctionName"); function != "" {
		v.text("functionName", &function, maxFunctionName, functionName)
		list.Function = localFunction(r, function)
		possible = list.Function != ""
	}
	if arn := query.Get("EventSourceArn"); arn != "" {
		queue, err := sourceQueue(r, arn)
		list.QueueName, possible = queue.Name, possible && err == nil
	}
	if marker := query.Get("Marker"); marker != "" {
		var ok bool
		if list.After, ok = awsapi.ReadPageToken(marker, lambda.Name); !ok {
			return list, false, errInvalidParameter.With("Invalid marker.")
		}
	}
	return list, possible, v.err()
}
