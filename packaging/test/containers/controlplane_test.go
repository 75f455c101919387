//go:build linux

package containers

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/jepsen/manual"
	"holdfast.internal/packaging/tool"
)

const (
	apiServer = "https://127.0.0.1:6443"
	namespace = "/api/v1/namespaces/default/"
)

// controlPlane is etcd, the API server and the controllers, with a stand-in for the kubelet.
type controlPlane struct {
	*host
	kubeconfig string
	client     *http.Client
	pods       map[string]*process // keyed by pod UID
}

func startControlPlane(h *host, p *manual.Page) *controlPlane {
	t := h.t
	p.Shell("holdfast cert ca --dir plane; holdfast cert node api --dir plane --host 127.0.0.1")
	certificate, key := p.Path("plane/api.pem"), p.Path("plane/api-key.pem")
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(p.Shell("cat plane/ca.pem")))
	c := &controlPlane{
		host: h, pods: map[string]*process{},
		client: &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}},
		kubeconfig: h.write("kubeconfig", fmt.Sprintf(`apiVersion: v1
kind: Config
clusters: [{name: test, cluster: {server: %q, certificate-authority: %q}}]
users: [{name: test, user: {token: test}}]
contexts: [{name: test, context: {cluster: test, user: test, namespace: default}}]
current-context: test`, apiServer, p.Path("plane/ca.pem"))),
	}
	h.start("etcd", nil, tool.Path(t, "etcd"))
	h.start("kube-apiserver", nil, tool.Path(t, "kube-apiserver"), "--etcd-servers=http://127.0.0.1:2379",
		"--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.0.0.0/24",
		"--tls-cert-file="+certificate, "--tls-private-key-file="+key, "--token-auth-file="+h.write("tokens", "test,test,test,system:masters"),
		"--service-account-issuer=test", "--service-account-key-file="+certificate, "--service-account-signing-key-file="+key)
	await(t, "the API server", func() bool { _, ok := c.call(http.MethodGet, "/readyz", ""); return ok })
	h.start("kube-controller-manager", nil, tool.Path(t, "kube-controller-manager"), "--kubeconfig="+c.kubeconfig, "--leader-elect=false",
		"--secure-port=0", "--controllers=statefulset,job,garbagecollector,serviceaccount,pvc-protection,disruption")
	await(t, "the controllers", func() bool { _, ok := c.call(http.MethodGet, namespace+"serviceaccounts/default", ""); return ok })
	return c
}

func (c *controlPlane) call(method, path, patch string) (response object, ok bool) {
	request, err := http.NewRequestWithContext(c.t.Context(), method, apiServer+path, strings.NewReader(patch))
	testenv.Must(c.t, err)
	request.Header.Set("Authorization", "Bearer test")
	request.Header.Set("Content-Type", "application/merge-patch+json")
	resp, err := c.client.Do(request)
	if err != nil {
		return response, false
	}
	defer resp.Body.Close()
	json.NewDecoder(resp.Body).Decode(&response.value)
	return response, resp.StatusCode == http.StatusOK
}

// startKubelet runs the pods of the default namespace and reports their status, until stop is called.
func (c *controlPlane) startKubelet() (stop func()) {
	var loop sync.WaitGroup
	stopped := make(chan struct{})
	loop.Go(func() {
		for {
			select {
			case <-stopped:
				return
			case <-time.After(500 * time.Millisecond):
				c.syncPods()
			}
		}
	})
	return func() { close(stopped); loop.Wait() }
}

func (c *controlPlane) syncPods() {
	all, wanted := objects{}, map[string]object{}
	for _, kind := range []string{"Pod", "Secret", "ConfigMap", "PersistentVolumeClaim"} {
		list, ok := c.call(http.MethodGet, namespace+strings.ToLower(kind)+"s?labelSelector=owner!=helm", "")
		if !ok {
			return
		}
		for _, item := range list.at("items").list() {
			if item.text("metadata deletionTimestamp") != "" {
				continue
			}
			all[kind+"/"+item.text("metadata name")] = item
			if kind == "Pod" {
				wanted[item.text("metadata uid")] = item
			}
		}
	}
	for uid, running := range c.pods {
		if _, ok := wanted[uid]; !ok {
			running.stop()
			delete(c.pods, uid)
		}
	}
	for uid, pod := range wanted {
		claim := pod.text("spec volumes 0 persistentVolumeClaim claimName")
		data := all["PersistentVolumeClaim/"+claim].text("metadata uid")
		if c.pods[uid] != nil {
			c.report(pod, c.pods[uid])
		} else if claim == "" || data != "" {
			c.pods[uid] = c.runPod(pod.text("metadata name"), pod.at("spec"), all, data)
		}
	}
}

func (c *controlPlane) report(pod object, running *process) {
	name, phase, ready := pod.text("metadata name"), "Running", "False"
	switch ended := running.hasEnded(); {
	case ended && running.ProcessState.Success():
		phase = "Succeeded"
	case ended:
		phase = "Failed"
	case pod.text("spec containers 0 readinessProbe") == "" || c.isReady(name):
		ready = "True"
	}
	if phase != pod.text("status phase") || ready != pod.text("status conditions 0 status") {
		c.call(http.MethodPatch, namespace+"pods/"+name+"/status", fmt.Sprintf(
			`{"metadata":{"uid":%q},"status":{"phase":%q,"conditions":[{"type":"Ready","status":%q,"lastTransitionTime":%q}]}}`,
			pod.text("metadata uid"), phase, ready, time.Now().Format(time.RFC3339)))
	}
}
