//go:build linux

package containers

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/manual"
	"holdfast.internal/sigv4"
)

func TestPodsFormAClusterAndMove(t *testing.T) {
	h := isolate(t, "helm")
	if h == nil {
		return
	}
	r := install(h, 3, secure)
	r.scale(0)
	h.assign(1, domain, podNames...)
	r.scale(3)
	r.expectCluster(3)

	// The pod that would remain is down, so scaling down must not remove the others.
	r.pods["holdfast-0"].stop()
	delete(r.pods, "holdfast-0")
	r.render(1, "--is-upgrade")
	hook := r.startJob("holdfast-remove")
	await(t, "the hook to wait", func() bool { return strings.Contains(hook.output(), "waiting for a ready member") })
	hook.stop()
	if hook.ProcessState.Success() {
		t.Fatal("the hook lets the majority go")
	}
	r.upgrade(3)
}

func TestReplicasChange(t *testing.T) {
	h := isolate(t, "helm")
	if h == nil {
		return
	}
	r := install(h, 1, secure+",adminTLS.secretName=admin,encrypt=true")
	r.scale(2) // scale directly, bypassing Helm
	await(t, "the second pod to wait", func() bool { return strings.Contains(r.pods["holdfast-1"].output(), "has no member holdfast-1") })
	for _, replicas := range []int{3, 5, 3, 1} {
		r.upgrade(replicas)
	}
	r.scale(0)
	r.scale(1)
	r.expectCluster(1)
}

func TestEncryptReplacesAPlainVolume(t *testing.T) {
	h := isolate(t, "helm")
	if h == nil {
		return
	}
	const last = "holdfast-2" // a rollout starts with the last pod
	r := install(h, 3, secure)
	r.render(3, "--is-upgrade", "--set", "encrypt=true")
	recreate := func(awaited string) {
		delete(r.pods, last)
		r.scale(3)
		await(t, awaited, func() bool { return strings.Contains(r.pods[last].output(), awaited) })
	}
	r.pods[last].stop()
	recreate("cannot be converted in place")
	await(t, "the pod to exit", r.pods[last].hasEnded)
	testenv.Must(t, os.RemoveAll(filepath.Join(h.dir, "data-"+last)))
	recreate("holdfast member replace")
	if output, err := h.exec("holdfast-0", "holdfast", "member", "replace", last+"="+last+domain+":4568", "--wait", "1m"); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	r.expectCluster(3)
	_, err := os.Stat(filepath.Join(h.dir, "data-"+last, "data", "keys.json"))
	testenv.Must(t, err)
}

var rootKey = sigv4.Credentials{ID: "ROOT", Secret: "the-secret-of-the-test"}

// release applies the rendered chart as Helm and the Kubernetes controllers would.
type release struct {
	*host
	name, values     string
	page             *manual.Page // its directory holds the CA
	secrets, objects objects
	pods             map[string]*process
}

// install starts a cluster, and leaves a message in it.
func install(h *host, replicas int, values string) *release {
	p := manual.Open(h.t, os.DevNull, h.binary)
	p.Shell("holdfast cert ca; holdfast cert node holdfast-0 --host " + strings.Join(podNames[1:], ","))
	p.Shell("holdfast cert ca --dir tls; holdfast cert node admin --dir tls --host '*" + domain + "'")
	secret := func(data map[string]any) object { return object{map[string]any{"stringData": data}} }
	r := &release{host: h, name: "holdfast", page: p, values: values, pods: map[string]*process{}, secrets: objects{
		"Secret/holdfast-root": secret(map[string]any{"id": rootKey.ID, "secret": rootKey.Secret}),
		"Secret/master":        secret(map[string]any{"keys": p.Shell("head -c 32 /dev/urandom | base64")}),
		"Secret/holdfast-peer": secret(map[string]any{
			"ca.crt": p.Shell("cat ca.pem"), "tls.crt": p.Shell("cat holdfast-0.pem"), "tls.key": p.Shell("cat holdfast-0-key.pem"),
		}),
		"Secret/admin": secret(map[string]any{
			"ca.crt": p.Shell("cat tls/ca.pem"), "tls.crt": p.Shell("cat tls/admin.pem"), "tls.key": p.Shell("cat tls/admin-key.pem"),
		}),
	}}
	h.assign(0, domain, podNames...)
	r.render(replicas)
	r.scale(replicas)
	r.completeJob("holdfast-add-")
	r.awaitVoters(podNames[:replicas])
	r.ask("holdfast-0", sigv4.Credentials{ID: rootKey.ID, Secret: "wrong"}, "ListQueues", "SignatureDoesNotMatch")
	r.ask("holdfast-0", rootKey, "CreateQueue&QueueName=orders", "<QueueUrl>")
	r.ask("holdfast-0", rootKey, "SendMessage&MessageBody=kept", "<MessageId>")
	if output := r.pods["holdfast-0"].output(); strings.Contains(output, "variable ignored") {
		h.t.Errorf("the chart sets a variable that is no flag:\n%s", output)
	}
	return r
}

func (r *release) render(replicas int, flags ...string) {
	r.objects = renderAs(r.t, r.name, fmt.Sprint(r.values, ",masterKeySecret=master,replicas=", replicas), flags...)
	maps.Copy(r.objects, r.secrets)
}

func (r *release) template() object { return r.objects["StatefulSet/"+r.name].at("spec template") }

// podNames returns the names of all pods that the release may have.
func (r *release) podNames() (names []string) {
	for i := range podNames {
		names = append(names, fmt.Sprint(r.name, "-", i))
	}
	return names
}

func (r *release) upgrade(replicas int) {
	before := r.template().text("")
	r.render(replicas, "--is-upgrade")
	if r.template().text("") != before {
		r.t.Fatalf("%d replicas: the pods would restart while the members change", replicas)
	}
	if strings.Contains(r.objects["Job/holdfast-remove"].text("metadata annotations helm.sh/hook"), "pre-upgrade") {
		r.completeJob("holdfast-remove")
	}
	r.scale(replicas)
	r.completeJob("holdfast-add-")
	r.expectCluster(replicas)
}

func (r *release) scale(replicas int) {
	var stops sync.WaitGroup
	for i, name := range r.podNames() {
		switch pod := r.pods[name]; {
		case i < replicas && pod == nil:
			r.pods[name] = r.runPod(name, r.template().at("spec"), r.objects, "data-"+name)
		case i >= replicas && pod != nil:
			stops.Go(pod.stop)
			delete(r.pods, name)
		}
	}
	stops.Wait()
}

// startJob starts a pod for the Job whose name has the given prefix. It returns nil if there is no such Job.
func (r *release) startJob(prefix string) *process {
	for name, job := range r.objects {
		if strings.HasPrefix(name, "Job/"+prefix) {
			spec := job.at("spec template spec")
			return r.runPod(prefix, spec, r.objects, spec.text("volumes 0 persistentVolumeClaim claimName"))
		}
	}
	return nil
}

// completeJob retries a Job until it succeeds, as Kubernetes does. On a busy machine, members may fail to respond in
// time.
func (r *release) completeJob(prefix string) {
	await(r.t, prefix+" to succeed", func() bool {
		pod := r.startJob(prefix)
		if pod == nil {
			return true
		}
		await(r.t, prefix+" to end", pod.hasEnded)
		return pod.ProcessState.Success()
	})
}

// expectCluster checks that the first replicas pods are the voters, and that each delivers the stored message.
func (r *release) expectCluster(replicas int) {
	r.awaitVoters(r.podNames()[:replicas])
	for _, name := range r.podNames()[:replicas] {
		r.ask(name, rootKey, "ReceiveMessage&VisibilityTimeout=0&WaitTimeSeconds=5", "<Body>kept</Body>")
	}
}

// ask sends a request for the queue, and retries on server errors as an SDK does.
func (r *release) ask(pod string, key sigv4.Credentials, action, want string) {
	var response []byte
	endpoint := "http://" + r.addresses[pod] + ":4566/"
	body := "Action=" + action + "&QueueUrl=" + endpoint + "000000000000/orders"
	await(r.t, action, func() bool {
		request, err := http.NewRequestWithContext(r.t.Context(), http.MethodPost, endpoint, strings.NewReader(body))
		testenv.Must(r.t, err)
		request.Close = true
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		sigv4.Sign(request, []byte(body), key, "us-east-1", "sqs", time.Now())
		resp, err := http.DefaultClient.Do(request)
		testenv.Must(r.t, err)
		defer resp.Body.Close()
		response, err = io.ReadAll(resp.Body)
		testenv.Must(r.t, err)
		return resp.StatusCode < http.StatusInternalServerError
	})
	testenv.Contains(r.t, string(response), want)
}
