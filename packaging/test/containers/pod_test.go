//go:build linux

package containers

import (
	"encoding/base64"
	"encoding/json"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"holdfast.internal/httpapi/admin"
	"holdfast.internal/internal/testutil/testenv"
)

const domain = ".holdfast-peers.default.svc"

var podNames = []string{"holdfast-0", "holdfast-1", "holdfast-2", "holdfast-3", "holdfast-4"}

// runPod starts the container of a pod. data is the directory that backs its volume claim.
func (h *host) runPod(name string, spec object, all objects, data string) *process {
	container := spec.at("containers 0")
	env := map[string]string{}
	for _, source := range container.at("envFrom").list() {
		maps.Copy(env, all["ConfigMap/"+source.text("configMapRef name")].at("data").fields())
	}
	for _, variable := range container.at("env").list() {
		value := variable.text("value")
		for key, earlier := range env {
			value = strings.ReplaceAll(value, "$("+key+")", earlier)
		}
		if ref := variable.at("valueFrom secretKeyRef"); ref.value != nil {
			value = h.secret(all, ref.text("name"))[ref.text("key")]
		} else if variable.text("valueFrom fieldRef fieldPath") == "metadata.name" {
			value = name
		}
		env[variable.text("name")] = value
	}
	directories, mounts := map[string]string{"data": filepath.Join(h.dir, data)}, map[string]string{}
	for _, volume := range spec.at("volumes").list() {
		files := h.secret(all, volume.text("secret secretName"))
		maps.Copy(files, all["ConfigMap/"+volume.text("configMap name")].at("data").fields())
		for file, text := range files {
			directories[volume.text("name")] = filepath.Dir(h.write(filepath.Join(name, volume.text("name"), file), text))
		}
	}
	for _, mount := range container.at("volumeMounts").list() {
		mounts[mount.text("mountPath")] = directories[mount.text("name")]
	}
	return h.run(name, container.at("args").texts(), env, mounts)
}

func (h *host) secret(all objects, name string) map[string]string {
	secret := all["Secret/"+name]
	values := secret.at("stringData").fields()
	for key, encoded := range secret.at("data").fields() {
		value, err := base64.StdEncoding.DecodeString(encoded)
		testenv.Must(h.t, err)
		values[key] = string(value)
	}
	return values
}

func (h *host) isReady(name string) bool {
	client := http.Client{Timeout: 5 * time.Second}
	response, err := client.Get("http://" + h.addresses[name] + ":4566/health/ready?voter")
	if err != nil {
		return false
	}
	response.Body.Close()
	return response.StatusCode == http.StatusOK
}

// awaitVoters waits until the named containers are ready and the first lists exactly them as voters.
func (h *host) awaitVoters(names []string) {
	h.t.Helper()
	for _, name := range names {
		await(h.t, name, func() bool { return h.isReady(name) })
	}
	await(h.t, "the voters "+strings.Join(names, ", "), func() bool {
		var members []admin.Member
		output, _ := h.exec(names[0], "holdfast", "member", "list", "--json")
		isOdd := func(m admin.Member) bool { return !m.Up || m.Suffrage != "voter" || !slices.Contains(names, m.Name) }
		return json.Unmarshal([]byte(output), &members) == nil && len(members) == len(names) && !slices.ContainsFunc(members, isOdd)
	})
}
