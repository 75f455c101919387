package manual_test

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/manual"
)

// recoveryServe starts member i of the page's cluster on the given data directory.
func recoveryServe(p *manual.Page, i int, data string) *manual.Server {
	p.Shell(fmt.Sprintf("holdfast serve --node n%[1]d --data %[2]s --listen 10.0.0.%[1]d:4566 --admin 10.0.0.%[1]d:4567 "+
		"--cluster n1=10.0.0.1:4568,n2=10.0.0.2:4568,n3=10.0.0.3:4568 --peer-ca ca.pem --peer-cert n%[1]d.pem --peer-key n%[1]d-key.pem", i, data))
	return p.Server(fmt.Sprint("n", i))
}

// recoveryGet returns the response body of a GET request, which must succeed.
func recoveryGet(t *testing.T, target string) string {
	t.Helper()
	resp, err := http.Get(target)
	testenv.Must(t, err)
	defer resp.Body.Close()
	response, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK {
		t.Fatalf("%s: got %s, %v: %s", target, resp.Status, err, response)
	}
	return string(response)
}

// recoverFromQuorumLoss runs the quorum loss section of backup.md after two of three disks are lost.
func recoverFromQuorumLoss(t *testing.T, p *manual.Page) {
	p.Shell("rm -r /var/lib/holdfast; holdfast cert ca; for n in n1 n2 n3; do holdfast cert node $n; done")
	var sent []string
	send := func(node, body string) {
		p.Server(node).AwaitReady()
		recoveryGet(t, p.Server(node).API+"/000000000000/q?Action=SendMessage&MessageBody="+url.QueryEscape(body))
		sent = append(sent, body)
	}
	for i := 1; i <= 3; i++ {
		recoveryServe(p, i, fmt.Sprint("/var/lib/holdfast/n", i))
	}
	p.Server("n1").AwaitReady()
	recoveryGet(t, p.Server("n1").API+"/?Action=CreateQueue&QueueName=q")
	send("n3", "on all disks")
	p.Server("n3").Kill()
	send("n1", "the last before the loss")
	p.Server("n2").Kill()
	p.Server("n1").Kill()
	p.Shell("mv /var/lib/holdfast/n2 /mnt/old-n2; mv /var/lib/holdfast/n3 /mnt/old-n3")

	testenv.Contains(t, p.Run("--dry-run"), "May be missing: writes that n2, n3 acknowledged", "can be recovered")
	testenv.Contains(t, p.Run("recover"), "Recovered as the new cluster")
	p.Run("--node n1")
	send("n1", "alone")

	// The old members restart and elect a leader, which tries to contact n1.
	old := []*manual.Server{recoveryServe(p, 2, "/mnt/old-n2"), recoveryServe(p, 3, "/mnt/old-n3")}
	old[0].AwaitReady()
	recoveryGet(t, old[0].API+"/000000000000/q?Action=PurgeQueue")
	p.Await("the refusal of an old member", func() bool {
		return strings.Contains(recoveryGet(t, old[0].Admin+"/status"), "has the data of cluster")
	})
	if said, code := p.Try("holdfast member add n2=10.0.0.2:4568 --admin http://10.0.0.1:4567"); code != 1 || !strings.Contains(said, "empty") {
		t.Errorf("adding an old member: got exit %d: %s", code, said)
	}
	send("n1", "beside the old members")
	old[0].Kill()
	old[1].Kill()

	p.Run("member add")
	send("n3", "three again")
	digest := func(node string) string { return recoveryGet(t, p.Server(node).Admin+"/digest") }
	p.Await("equal states", func() bool { return digest("n1") == digest("n2") && digest("n1") == digest("n3") })
	p.Server("n1").Kill()
	send("n2", "without the survivor")
	testenv.Contains(t, recoveryGet(t, p.Server("n2").API+"/000000000000/q?Action=ReceiveMessage&MaxNumberOfMessages=10"), sent...)
}
