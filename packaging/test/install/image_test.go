//go:build linux

package install_test

import (
	"crypto/x509"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
)

// imageConfig holds the fields of an image configuration that a container engine reads.
type imageConfig struct {
	Architecture string
	RootFS       struct {
		DiffIDs []string `json:"diff_ids"`
	}
	Config struct {
		User, StopSignal      string
		Entrypoint, Cmd, Env  []string
		Volumes, ExposedPorts map[string]struct{}
		Labels                map[string]string
		Healthcheck           struct{ Test []string }
	}
}

// pull copies an image with skopeo, which verifies its digests, and unpacks it into root/.
func (m *machine) pull(source, architecture string) imageConfig {
	m.t.Helper()
	m.run(`rm -rf image root; skopeo --insecure-policy --override-arch "$2" copy "$1" dir:image`, source, architecture)
	var image imageConfig
	testenv.Must(m.t, json.Unmarshal([]byte(m.run("skopeo inspect --config --raw dir:image")), &image))
	equal(m.t, image.Architecture, architecture)
	equal(m.t, m.run(`
		layer=$(skopeo inspect --format '{{index .Layers 0}}' dir:image)
		gzip -cdf "image/${layer#sha256:}" > layer.tar
		mkdir root
		tar -xmf layer.tar -C root --numeric-owner
		echo "sha256:$(sha256sum < layer.tar | cut -c -64)"`), strings.Join(image.RootFS.DiffIDs, " "))
	return image
}

func TestImageGoesThroughARegistry(t *testing.T) {
	t.Parallel()
	m := newMachine(t, "skopeo", "docker-registry")
	m.environment = append(m.environment, "registry=127.0.0.1:5000")
	m.run(`
		mkdir -p /etc/containers
		echo '{"default": [{"type": "insecureAcceptAnything"}]}' > /etc/containers/policy.json
		printf '[[registry]]\nlocation = "%s"\ninsecure = true\n' "$registry" > /etc/containers/registries.conf
		echo "{version: 0.1, storage: {filesystem: {rootdirectory: /run/registry}}, http: {addr: '$registry'}}" > registry.yaml
		docker-registry serve registry.yaml &> registry.log &
		await $! "http://$registry/v2/"`)
	m.run(page(t).publish)

	for _, architecture := range architectures() {
		config := m.pull("docker://127.0.0.1:5000/holdfast:1.2.3", architecture).Config
		equal(t, fmt.Sprintln(config.User, config.StopSignal, config.Entrypoint, config.Cmd, config.Volumes, config.ExposedPorts),
			"65532:65532 SIGTERM [/usr/bin/holdfast] [serve] map[/var/lib/holdfast:{}] map[4566/tcp:{} 4567/tcp:{} 4568/tcp:{}]")
		const label = "org.opencontainers.image."
		equal(t, config.Labels[label+"version"], "1.2.3")
		equal(t, config.Labels[label+"revision"], bash(t, repository(), "git rev-parse HEAD"))
		testenv.Contains(t, fmt.Sprint(config.Labels), label+"title", label+"source", label+"licenses")

		equal(t, m.run("stat -c '%a %u:%g' root/var/lib/holdfast root/tmp"), "700 65532:65532\n1777 0:0")
		m.run(`ls root/usr/share/doc/holdfast/{LICENSE,THIRD_PARTY_NOTICES}
			skopeo inspect --config --raw "oci-archive:dist/holdfast-1.2.3-image-$1.tar" | cmp - <(skopeo inspect --config --raw dir:image)`,
			architecture)
		if !x509.NewCertPool().AppendCertsFromPEM([]byte(m.run("cat root/etc/ssl/certs/ca-certificates.crt"))) {
			t.Error("the image trusts no authority")
		}
	}
}

// dockerBlock extracts the arguments of the manual's docker commands, so that a chroot can emulate them.
var dockerBlock = regexp.MustCompile(`^docker load -i (\S+)\ndocker run -d --name \w+ -p \S+:(\d+) -v \w+:(\S+) -e (\S+) (\S+)\n$`)

func TestImageRuns(t *testing.T) {
	t.Parallel()
	m := newMachine(t, "skopeo")
	words := dockerBlock.FindStringSubmatch(page(t).docker)
	if words == nil {
		t.Fatalf("docs/install.md: want commands that match %s", dockerBlock)
	}
	archive, port, volume, variable, name := words[1], words[2], words[3], words[4], words[5]
	config := m.pull("docker-archive:"+archive+":"+name, native("amd64")).Config
	m.run(`
		mkdir root/proc
		cp -a "root$1" volume
		mount --bind -o ro root root
		mount --bind volume "root$1"
		mount -t proc proc root/proc`, volume)
	inside := func(variable string, command ...[]string) string {
		return fmt.Sprintf(`env -i %s %s "$(command -v chroot)" --userspec %s root %s`,
			strings.Join(config.Env, " "), variable, config.User, strings.Join(slices.Concat(command...), " "))
	}
	healthCheck := inside(variable, config.Healthcheck.Test[1:])

	testenv.Contains(t, m.run(inside("", config.Entrypoint, config.Cmd)+` || echo "exit code $?"`), "no root key", "insecure", "exit code 2")
	m.run("! " + healthCheck)
	m.run(inside(variable, config.Entrypoint, config.Cmd)+` &
		await $! "http://127.0.0.2:$1/health/ready"
		`+healthCheck+`
		kill -s "$2" $!
		wait $!`, port, config.StopSignal)
}
