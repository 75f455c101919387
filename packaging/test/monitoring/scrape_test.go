package monitoring

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/fault"
	"holdfast.internal/jepsen/manual"
	"holdfast.internal/packaging/tool"
)

// busyNode is a script that starts a node with every feature that the alert rules watch. It creates a standby, a
// dead-lettered message, a held function, and a topic, a rule and a schedule whose target queue is missing.
const busyNode = `holdfast cert ca; holdfast cert node n1; holdfast cert node n2; mkdir backups
export HOLDFAST_ROOT_ACCESS_KEY=$(holdfast key generate --secret-file root.secret) HOLDFAST_ROOT_SECRET_KEY_FILE=root.secret
holdfast serve --insecure --admin-auth always --backup-every 1h --backup-dir backups --audit-log audit.log \
  --cluster n1=10.0.0.1:4568,n2=10.0.0.2:4568 --founder n1 --peer-ca ca.pem --peer-cert n1.pem --peer-key n1-key.pem
holdfast serve --insecure --node n2 --data n2-data --listen 127.0.0.2:4566 --admin 127.0.0.2:4567 \
  --cluster n1=10.0.0.1:4568,n2=10.0.0.2:4568 --founder n1 --peer-ca ca.pem --peer-cert n2.pem --peer-key n2-key.pem
ask() { curl -sS --fail-with-body --retry 10 --aws-sigv4 "aws:amz:us-east-1:$1" --user any:any http://127.0.0.1:4566/ -d "Action=$2"; }
queue=arn:aws:sqs:us-east-1:000000000000 topic=arn:aws:sns:us-east-1:000000000000:events
ask sqs 'CreateQueue&QueueName=dead'
ask sqs 'CreateQueue&QueueName=orders&Attribute.1.Name=RedrivePolicy&Attribute.1.Value={"maxReceiveCount":1,"deadLetterTargetArn":"'$queue':dead"}'
ask sns 'CreateTopic&Name=events'
root() { AWS_ACCESS_KEY_ID=$HOLDFAST_ROOT_ACCESS_KEY AWS_SECRET_ACCESS_KEY=$(cat root.secret) holdfast "$@"; }
root member add n2=10.0.0.2:4568 --standby
root account set 000000000000 --max-messages 100
root function bind held http://127.0.0.1:1
echo 'functions: {held: {ReservedConcurrentExecutions: 0}}' | root apply -
for name in orders gone; do ask sns "Subscribe&TopicArn=$topic&Protocol=sqs&Endpoint=$queue:$name"; done
post() { curl -sS --fail-with-body --aws-sigv4 "aws:amz:us-east-1:$1" --user any:any "http://127.0.0.1:4566/$2" -d "$3" "${@:4}"; }
events() { post events '' "$2" -H "X-Amz-Target: AWSEvents.$1" -H 'Content-Type: application/x-amz-json-1.1'; }
events PutRule '{"Name":"orders","EventPattern":"{\"source\":[\"shop\"]}"}'
events PutTargets '{"Rule":"orders","Targets":[{"Id":"gone","Arn":"'$queue':gone"}]}'
post scheduler schedules/daily '{"ScheduleExpression":"rate(1 day)","FlexibleTimeWindow":{"Mode":"OFF"},
  "Target":{"Arn":"'$queue':gone","RoleArn":"arn:aws:iam::000000000000:role/any"}}' -H 'Content-Type: application/json'
for i in 1 2 3; do ask sns "Publish&TopicArn=$topic&Message=$i"; done
for i in 1 2 3 4; do ask sqs 'ReceiveMessage&VisibilityTimeout=0&QueueUrl=http://127.0.0.1:4566/000000000000/orders'; done`

func TestPrometheusScrapesANode(t *testing.T) {
	testenv.RequireAll(t)
	t.Parallel()
	binary, err := testenv.Broker(t.TempDir())
	testenv.Must(t, err)
	p := manual.Open(t, "../../../docs/metrics.md", binary)
	p.StandIn("promtool", fmt.Sprintf(`exec %q "$@"`, tool.Path(t, "promtool")))
	testenv.Must(t, os.CopyFS(p.Path("prometheus"), os.DirFS("../../prometheus")))
	if output := p.Run("/metrics"); !strings.Contains(output, "holdfast_ready 1") {
		t.Errorf("got %q, want holdfast_ready 1", output)
	}
	p.Server("n1").Stop()
	p.Shell("rm -r holdfast-data")
	p.Shell(busyNode)
	p.Replace("15s", "2s")
	p.Run("check config")
	server := startPrometheus(t, p)
	p.Run("custom-rules")

	for _, query := range dashboardQueries(t) {
		server.awaitSeries(query)
	}
	for _, r := range rules(t) {
		server.count(r.Expr)
		for _, metric := range regexp.MustCompile(`holdfast_\w+`).FindAllString(r.Expr, -1) {
			server.awaitSeries(metric)
		}
	}
	server.awaitSeries(`ALERTS{alertname="HoldfastDeadLetters", queue="dead"}`)
	server.awaitSeries(`ALERTS{alertname="HoldfastTopicCannotDeliver", topic="events"}`)
	server.awaitSeries(`absent(ALERTS{alertname="HoldfastNoMajority"})`)
	p.Server("n1").Kill()
	server.awaitSeries(`ALERTS{alertname="HoldfastNoMajority"}`)
}

// dashboardQueries returns the queries of the dashboard's panels and variables, with the variables substituted.
func dashboardQueries(t *testing.T) (queries []string) {
	var dashboard struct {
		ID         *int
		UID        string
		Templating struct {
			List []struct{ Name, Type, Query string }
		}
		Panels []struct {
			Title, Type string
			Datasource  struct{ UID string }
			Targets     []struct{ Expr string }
		}
	}
	fill := strings.NewReplacer("$cluster", "holdfast", "$account", "000000000000", "$queue", ".*", "$__rate_interval", "5m")
	testenv.Must(t, json.Unmarshal([]byte(fill.Replace(read(t, "../../grafana/holdfast.json"))), &dashboard))
	source := dashboard.Templating.List[0]
	if dashboard.ID != nil || dashboard.UID != "holdfast" || source.Type != "datasource" {
		t.Error("to be provisioned, the dashboard needs no id, its uid, and a variable for the data source")
	}
	for _, variable := range dashboard.Templating.List[1:] {
		queries = append(queries, regexp.MustCompile(`^label_values\((.*), (\w+)\)$`).ReplaceAllString(variable.Query, "count by ($2) ($1) unless vector(0)"))
	}
	for _, panel := range dashboard.Panels {
		if panel.Type != "row" && (len(panel.Targets) == 0 || panel.Datasource.UID != "${"+source.Name+"}") {
			t.Errorf("panel %q does not ask the chosen data source", panel.Title)
		}
		for _, target := range panel.Targets {
			queries = append(queries, target.Expr)
		}
	}
	return queries
}

type prometheus struct {
	t    *testing.T
	page *manual.Page
	url  string
}

// startPrometheus runs the next block of the page in the background.
func startPrometheus(t *testing.T, p *manual.Page) prometheus {
	const written = "127.0.0.1:9090"
	args := strings.Fields(strings.Replace(p.Take(written), written, p.Address(written), 1))
	command := exec.CommandContext(t.Context(), tool.Path(t, args[0]), append(args[1:], "--log.level=error")...)
	command.Dir, command.Stderr, command.SysProcAttr = p.Path("."), t.Output(), fault.ProcessAttributes()
	testenv.Must(t, command.Start())
	t.Cleanup(func() { command.Wait() })
	server := prometheus{t, p, "http://" + p.Address(written)}
	p.Await("Prometheus", func() bool {
		response, err := http.Head(server.url + "/-/ready")
		return err == nil && response.StatusCode == http.StatusOK
	})
	return server
}

// count returns the number of series that a query yields.
func (p prometheus) count(query string) int {
	resp, err := http.PostForm(p.url+"/api/v1/query", url.Values{"query": {query}})
	testenv.Must(p.t, err)
	defer resp.Body.Close()
	var response struct {
		Error string
		Data  struct{ Result []any }
	}
	testenv.Must(p.t, json.NewDecoder(resp.Body).Decode(&response))
	if response.Error != "" {
		p.t.Fatalf("%s: %s", query, response.Error)
	}
	return len(response.Data.Result)
}

func (p prometheus) awaitSeries(query string) {
	p.page.Await("a series of "+query, func() bool { return p.count(query) > 0 })
}
