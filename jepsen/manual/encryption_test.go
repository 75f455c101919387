package manual_test

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/manual"
)

func TestEncryptionPage(t *testing.T) {
	p := open(t, "encryption.md")
	p.Section(t, "TLS", testTLS)
	p.Section(t, "Certificates", testCertificates)
	p.Section(t, "The master key", testMasterKey)
	p.Section(t, "Encryption at rest", testEncryptionAtRest)
}

func testTLS(t *testing.T, p *manual.Page) {
	host, _, _ := strings.Cut(p.Address("127.0.0.1:4567"), ":")
	p.Replace("localhost,127.0.0.1", "localhost,"+host)
	p.Run("--admin-tls-cert")
	awaitOutput(p, p.Take("AWS_CA_BUNDLE"), "leader")
	testenv.Contains(t, p.Shell("! holdfast status --admin https://127.0.0.1:4567"), "certificate")
	testenv.Contains(t, p.Shell("curl -sS -w '%{http_code}' http://127.0.0.1:4567/status"), "requires TLS", "400")
	testenv.Contains(t, p.Shell("curl -fsS --cacert tls/ca.pem https://127.0.0.1:4566 -d Action=ListQueues"), "ListQueuesResponse")
}

func testEncryptionAtRest(t *testing.T, p *manual.Page) {
	const metrics = "curl -fsS http://127.0.0.1:4567/metrics"
	p.Run("/srv/encrypted")
	p.Server("n1").AwaitReady()
	testenv.Contains(t, p.Shell(metrics), "\nholdfast_encrypted 1")
	p.Server("n1").Stop()

	p.Shell("holdfast serve --data /srv/plain")
	p.Server("n1").AwaitReady()
	p.Shell("curl -fsS http://127.0.0.1:4566 -d Action=CreateQueue -d QueueName=orders")
	p.Run("snapshot save")
	p.Server("n1").Stop()
	p.Run("snapshot restore")
	p.Server("n1").AwaitReady()
	testenv.Contains(t, p.Shell(metrics), "\nholdfast_encrypted 1")
	testenv.Contains(t, p.Shell("holdfast queue list"), "orders")
}

const rootKey = "root:$(cat /etc/holdfast/root.secret)"

// filesWith returns the files under directory that contain text, whether plain, hex-encoded or base64-encoded.
func filesWith(t *testing.T, directory, text string) (names []string) {
	t.Helper()
	spellings := []string{text, hex.EncodeToString([]byte(text))}
	for shift := range 3 {
		spellings = append(spellings, base64.StdEncoding.EncodeToString([]byte(text[shift:shift+18])))
	}
	testenv.Must(t, filepath.WalkDir(directory, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := os.ReadFile(name)
		for _, spelling := range spellings {
			if bytes.Contains(data, []byte(spelling)) {
				names = append(names, name)
			}
		}
		return err
	}))
	return names
}

// keepTraces makes valid and invalid requests with key, saves all the node's diagnostic output in /var, and stops the
// node.
func keepTraces(t *testing.T, p *manual.Page, key string) {
	t.Helper()
	responses := signedCall(p, key, "sqs", "CreateQueue&QueueName=q") + signedCall(p, key, "iam", "ListUsers") +
		signedCall(p, key+"x", "sqs", "ListQueues") + signedCall(p, rootKey, "iam", "ListAccessKeys&UserName=app")
	testenv.Contains(t, responses, "<QueueUrl>", "AccessDenied", "SignatureDoesNotMatch", "<AccessKeyMetadata>")
	testenv.Contains(t, p.Shell(`for page in status settings metrics identities debug/pprof/{cmdline,heap?debug=1,goroutine?debug=2}; do
  curl -sf "http://127.0.0.1:4567/$page" >> /var/pages
done
holdfast snapshot save /var/first.backup
holdfast export --output /var/export`), "tokens are not exported")
	server := p.Server("n1")
	server.Stop()
	dump := p.Shell("holdfast wal dump /var/lib/holdfast")
	testenv.Contains(t, dump, `"AddKey"`)
	testenv.Must(t, os.WriteFile(p.Path("/var/told"), []byte(responses+dump+server.Output()), 0o600))
}

func testMasterKey(t *testing.T, p *manual.Page) {
	p.Shell("mkdir -p /etc/holdfast /var; export HOLDFAST_LOG_LEVEL=debug HOLDFAST_AUDIT_LOG=/var/audit.log")
	p.Run("holdfast serve")
	server := p.Server("n1")
	server.AwaitReady()
	signedCall(p, rootKey, "iam", "CreateUser&UserName=app")
	signedCall(p, rootKey, "iam", "AttachUserPolicy&UserName=app&PolicyArn=arn:aws:iam::aws:policy/AmazonSQSFullAccess")
	id, secret := madeKey(t, signedCall(p, rootKey, "iam", "CreateAccessKey&UserName=app"))
	key := id + ":" + secret

	keepTraces(t, p, key)
	t.Run("no secret is stored or shown", func(t *testing.T) {
		testenv.Contains(t, fmt.Sprint(filesWith(t, p.Path("/var"), id)), "lib/holdfast", "first.backup", "audit.log", "pages", "told")
		for _, text := range append(strings.Fields(p.Shell("cat /etc/holdfast/*")), secret) {
			if found := filesWith(t, p.Path("/var"), text); found != nil {
				t.Errorf("%s is in %q", text, found)
			}
		}
	})

	oldKey := p.Shell("chmod 640 /etc/holdfast/master.key; cat /etc/holdfast/master.key")
	p.Run("master.next")
	server.Start()
	server.AwaitReady()
	testenv.Contains(t, p.Shell("holdfast status"), "not yet re-encrypted with")
	testenv.Contains(t, p.Run("settings reseal"), "re-encrypted: 1")
	p.Run("sed -i")
	testenv.Contains(t, p.Shell("cat /etc/holdfast/master.retired"), oldKey)
	testenv.Contains(t, p.Shell("ls -l /etc/holdfast/master.key"), "-rw-r-----") // checks the mode instead of the owner, which only root can change
	server.Stop()
	server.Start()
	server.AwaitReady()
	testenv.Contains(t, signedCall(p, key, "sqs", "ListQueues"), "<QueueUrl>")

	// The backup needs the master key that is now lost.
	server.Stop()
	p.Shell("rm -r /var/lib/holdfast; holdfast snapshot restore /var/first.backup --data /var/lib/holdfast")
	server.Start()
	p.Await("the warning", func() bool { return strings.Contains(server.Output(), "secrets are encrypted with master key") })
	testenv.Contains(t, signedCall(p, key, "sqs", "ListQueues"), "503", "lacks the master key")
	testenv.Contains(t, p.Shell("curl -s -i http://127.0.0.1:4566/health/ready"), "503", "and this node has")
	p.Shell("holdfast key remove " + id)
	server.AwaitReady()
	id, secret = madeKey(t, signedCall(p, rootKey, "iam", "CreateAccessKey&UserName=app"))
	testenv.Contains(t, signedCall(p, id+":"+secret, "sqs", "ListQueues"), "<QueueUrl>")
}
