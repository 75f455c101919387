package manual_test

import (
	"fmt"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

// TestProductionPage follows the guide with real nodes, HAProxy, Prometheus and the AWS CLI.
func TestProductionPage(t *testing.T) {
	s := newSite(t, open(t, "production.md"))
	s.on("admin").Run("make packages")
	s.Run("cert ca")
	s.Run("key generate")
	s.startNodes()
	testenv.Contains(t, s.on("admin").Run("status --ready"), "leader", "follower", "encrypted with")

	s.Run("lb-bundle.pem")
	s.on("lb").Run("haproxy.cfg")
	balancer := s.startHAProxy()
	s.on("admin").Run("holdfast apply")
	s.Run("send-message")
	testenv.Contains(t, s.Shell("holdfast queue show orders --json"), `"visible":0,"in_flight":0`)
	s.checkAccessControl()

	s.Run("promtool")
	s.startPrometheus()
	testenv.Contains(t, s.on("n1").Run("snapshot verify"), "\nok")
	testenv.Contains(t, s.on("admin").Run("snapshot save"), ", encrypted\n", "\nok")
	s.awaitSeries(`count(up{job="holdfast"} == 1) == 3`)

	testenv.Contains(t, s.Run("before-failover"), "MessageId")
	leader := submatch(t, `"leader":"(n\d)"`, s.Shell("holdfast status --json"))
	s.Take("systemctl kill")
	s.Server(leader).Kill()
	testenv.Contains(t, s.Run("after-failover"), "before-failover\tafter-failover")
	s.Await("the health check to fail", func() bool { return strings.Contains(balancer.Output(), "nodes/"+leader+" is DOWN") })
	s.awaitSeries(fmt.Sprintf(`ALERTS{alertname="HoldfastMemberDown",member=%q}`, leader))

	s.on(leader).Run("systemctl start")
	testenv.Contains(t, s.on("admin").Run("queue purge"), "leader", "follower")
	s.Await("the health check to pass", func() bool { return strings.Contains(balancer.Output(), "nodes/"+leader+" is UP") })
	testenv.Contains(t, s.Shell("holdfast drain --wait 1m"), "n1 has stopped")
}

// startNodes runs the page's block on each node, and checks that the service could use the files that it names.
func (s *site) startNodes() {
	block := s.Take("holdfast.yaml")
	for i := 1; i <= 3; i++ {
		node := fmt.Sprint("n", i)
		s.on(node).Shell(strings.Replace(block, "node=n1 address=10.0.0.1", fmt.Sprintf("node=%s address=10.0.0.%d", node, i), 1))
		s.checkPermissions(node)
	}
}

// checkAccessControl checks least privilege, TLS verification and the forwarded client address.
func (s *site) checkAccessControl() {
	const curl = "curl -sS --cacert tls/ca.pem "
	const signed = `set -a; . ./producer.env; ` + curl + `--aws-sigv4 aws:amz:us-east-1:sqs --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" `
	denied := s.Shell("(" + signed + "$queue -d Action=ReceiveMessage)")
	testenv.Contains(s.t, denied, "user/producer is not authorized to perform: sqs:receivemessage")
	testenv.Contains(s.t, s.Shell("("+signed+"$queue -d Action=GetQueueUrl -d QueueName=orders)"), s.Shell("printf '<QueueUrl>%s<' $queue"))
	testenv.Contains(s.t, s.Shell(curl+"-w '%{http_code}' -H 'X-Forwarded-For: 192.0.2.1' $queue -d Action=PurgeQueue"), "</ErrorResponse>", "403")
	testenv.Contains(s.t, s.Shell("! curl -sS --cacert peer/ca.pem $queue"), "(60)")
	testenv.Contains(s.t, s.Shell(curl+"-w '%{http_code}' https://10.0.0.1:4567/status"), "401")
	testenv.Contains(s.t, s.Shell("curl -sS http://10.0.0.1:4567/status"), "requires TLS")

	members := curl + `--aws-sigv4 aws:amz:us-east-1:holdfast --user "$(cat root.id):$(cat root.secret)" https://10.0.0.1:4567/cluster`
	testenv.Contains(s.t, s.Shell(members), `"console_url":"https://`+s.network+"2:")

	// Clients connect from 127.0.0.1, and the load balancer from its own address. The client's forged X-Forwarded-For
	// header must be ignored.
	audit := "cat " + s.Path("hosts") + "/*/var/log/*/audit.log | grep PurgeQueue"
	awaitOutput(s.Page, audit, `"sourceIPAddress":"127.0.0.1"`)
}
