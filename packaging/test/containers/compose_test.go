//go:build linux

package containers

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/packaging/tool"
)

func TestCompose(t *testing.T) {
	h := isolate(t, "docker-compose")
	if h == nil {
		return
	}
	p := h.openPage(composePart)
	// Commands that need a container engine only have their flags checked.
	p.StandIn("docker", fmt.Sprintf(`[[ $1 == compose ]]
case $2 in
exec) name=$3; shift 3; %s ;;
up | down) set -- "$@" --help ;;
esac
DOCKER_HOST=unix://$HOME/no-engine exec %q --file %q "${@:2}"`,
		h.execScript(), tool.Path(t, "docker-compose"), filepath.Join(tool.Checkout(t), "packaging", "compose.yaml")))
	var project object
	testenv.Contains(t, p.Shell("docker compose config"), "file: /dev/null")
	testenv.Must(t, json.Unmarshal([]byte(p.Shell("HOLDFAST_RESOURCES=$PWD/resources.yaml docker compose config --format json")), &project.value))

	names := []string{"n1", "n2", "n3"}
	h.assign(0, "", names...)
	for _, name := range names {
		service := project.at("services " + name)
		for _, port := range service.at("ports").list() {
			testenv.Contains(t, port.text("host_ip"), "127.0.0.1")
		}
		env := service.at("environment").fields()
		env["HOLDFAST_ADMIN"] = h.addresses[name] + ":4567" // in this test all containers share one 127.0.0.1
		h.run(name, []string{"serve"}, env, map[string]string{
			service.text("volumes 0 target"): filepath.Join(h.dir, service.text("volumes 0 source")),
			service.text("configs 0 target"): project.text("configs " + service.text("configs 0 source") + " file"),
		})
	}
	h.awaitVoters(names)
	await(t, "the health check", func() bool {
		_, err := h.exec("n2", project.at("services n2 healthcheck test").texts()[1:]...)
		return err == nil
	})
	testenv.Contains(t, p.Run("compose up"), "n3:4568")
	testenv.Contains(t, p.Shell("docker compose exec n3 holdfast queue list"), "declared")
	p.Run("compose down")
}
