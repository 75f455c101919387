package cloudwatchapi_test

import (
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"holdfast.internal/cluster"
	"holdfast.internal/cluster/store"
	"holdfast.internal/httpapi"
	"holdfast.internal/internal/services"
	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/raftfsm"
)

// startInBubble is like start, but uses no disk or sockets, for synctest. Its client does not support CBOR.
func startInBubble(t *testing.T) *fixture {
	c := cluster.Config{InMemory: store.NewInMemory(), Ephemeral: true, Memory: 1 << 40, Seed: raftfsm.DefaultSettings()}
	c.Seed.Account = account
	node, err := services.All().StartNode(t.Context(), c)
	testenv.Must(t, err)
	t.Cleanup(func() { node.Close() })
	api, err := services.All().NewAPI(node, httpapi.Config{})
	testenv.Must(t, err)
	t.Cleanup(api.Abort)
	const url = "http://holdfast.invalid"
	return &fixture{t: t, node: node, url: url, protocol: jsonProtocol, do: func(r *http.Request) (*http.Response, error) {
		return api.Call(r, httpapi.Principal{Account: account, APIURL: url})
	}}
}

func TestQueueMetricsAsAutoscalersAndGrafanaAskForThem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := startInBubble(t)
		sqs := func(action, input string) {
			got := f.post("sqs", "/", []byte(input), "Content-Type", "application/x-amz-json-1.0", "X-Amz-Target", "AmazonSQS."+action)
			if got.status != http.StatusOK {
				t.Fatalf("%s: %s", action, got.body)
			}
		}
		for _, name := range []string{"a", "b", "idle"} {
			sqs("CreateQueue", `{"QueueName":"`+name+`"}`)
		}
		start := time.Now().Truncate(time.Minute).Add(time.Minute).UTC()
		end := start.Add(time.Minute)
		time.Sleep(time.Until(start) + 10*time.Second)
		sqs("ReceiveMessage", `{"QueueUrl":"a"}`)
		for _, name := range []string{"a", "b", "b"} {
			sqs("SendMessage", `{"QueueUrl":"`+name+`","MessageBody":"Hello"}`)
		}
		time.Sleep(time.Until(end)) // the first request arrives before the minute is recorded

		stat := func(name, queue string) string {
			return `"MetricStat":{"Period":60,"Stat":"Sum","Metric":{"Namespace":"AWS/SQS","MetricName":"` + name +
				`","Dimensions":[{"Name":"QueueName","Value":"` + queue + `"}]}}`
		}
		search := func(query string) string {
			return fmt.Sprintf(`"Label":"${LABEL}|&|${PROP('Dim.QueueName')}","Expression":%q`, "REMOVE_EMPTY(SEARCH('"+query+"', 'Sum', 60))")
		}
		const keda = `"Period":60,"Expression":"SELECT MAX(\"ApproximateNumberOfMessagesVisible\") FROM \"AWS/SQS\" WHERE QueueName = 'b'"`
		for _, c := range []struct{ query, want string }{
			{keda, "[{q q Complete [2]}]"},
			{stat("NumberOfMessagesSent", "a"), "[{q NumberOfMessagesSent Complete [1]}]"},
			{stat("SentMessageSize", "a"), "[{q SentMessageSize Complete [5]}]"},
			{stat("NumberOfEmptyReceives", "a"), "[{q NumberOfEmptyReceives Complete [1]}]"},
			{stat("NumberOfMessagesSent", "absent"), "[{q NumberOfMessagesSent Complete []}]"},
			{search(`{"AWS/SQS","QueueName"} MetricName="NumberOfMessagesSent"`), "[{q a|&|a Complete [1]} {q b|&|b Complete [2]} {q idle|&|idle Complete [0]}]"},
			{search(`Namespace="AWS/SQS" MetricName="SentMessageSize" "QueueName"=("b" OR "idle")`), "[{q b|&|b Complete [10]}]"},
		} {
			input := fmt.Sprintf(`{"StartTime":%q,"EndTime":%q,"MetricDataQueries":[{"Id":"q",%s}]}`, start.Format(time.RFC3339), end.Format(time.RFC3339), c.query)
			for _, p := range []protocol{jsonProtocol, queryProtocol} {
				if got := fmt.Sprint(f.in(p).getMetricData(input).MetricDataResults); got != c.want {
					t.Errorf("%s in %s: got %s, want %s", c.query, p, got, c.want)
				}
			}
		}
	})
}
