//go:build linux

package containers

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/packaging/tool"
)

const (
	timeout = 3 * time.Minute

	// outerMounts is the environment variable that gives an isolated test the mount namespace of its parent process.
	outerMounts = "TEST_OUTER_MOUNTS"
)

// host simulates containers with local processes.
type host struct {
	t         *testing.T
	binary    string
	dir       string
	addresses map[string]string // IP addresses, keyed by container name
	domains   map[string]string // the ends of DNS names, keyed by container name
}

// isolate reruns the test in new mount and network namespaces, and returns a host in that rerun. In the original
// process it fetches the binaries, waits for the rerun and returns nil.
func isolate(t *testing.T, binaries ...string) *host {
	testenv.RequireAll(t)
	mounts, err := os.Readlink("/proc/self/ns/mnt")
	testenv.Must(t, err)
	if outer := os.Getenv(outerMounts); outer != "" && outer != mounts {
		return newHost(t)
	}
	t.Parallel()
	binary, err := testenv.Broker(t.TempDir())
	testenv.Must(t, err)
	for _, executable := range binaries {
		tool.Path(t, executable)
	}
	again := exec.CommandContext(t.Context(), "/proc/self/exe", "-test.run=^"+t.Name()+"$")
	again.Env = append(os.Environ(), outerMounts+"="+mounts, "HOLDFAST_BIN="+binary, "NO_PROXY=*")
	again.Stdout, again.Stderr = t.Output(), t.Output()
	// With Unshareflags, unlike Cloneflags, Go makes all mounts private.
	again.SysProcAttr = &syscall.SysProcAttr{Unshareflags: unix.CLONE_NEWNS | unix.CLONE_NEWNET, Pdeathsig: unix.SIGKILL}
	if err := again.Start(); err != nil {
		tool.Missing(t, "cannot make namespaces, which takes root: %v", err)
	}
	testenv.Must(t, again.Wait())
	return nil
}

func newHost(t *testing.T) *host {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	testenv.Must(t, err)
	defer unix.Close(socket)
	loopback, err := unix.NewIfreq("lo")
	testenv.Must(t, err)
	loopback.SetUint16(unix.IFF_UP)
	testenv.Must(t, unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, loopback))

	h := &host{t: t, binary: os.Getenv("HOLDFAST_BIN"), dir: t.TempDir(), addresses: map[string]string{}, domains: map[string]string{}}
	testenv.Must(t, unix.Mount(h.write("hosts", ""), "/etc/hosts", "", unix.MS_BIND, ""))
	return h
}

// write writes a file in the host's directory and returns its path.
func (h *host) write(name, text string) string {
	path := filepath.Join(h.dir, name)
	testenv.Must(h.t, os.MkdirAll(filepath.Dir(path), 0o700))
	testenv.Must(h.t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

// assign gives containers addresses in 127.0.network.0/24, and names that end in domain.
func (h *host) assign(network int, domain string, names ...string) {
	for i, name := range names {
		h.addresses[name], h.domains[name] = fmt.Sprintf("127.0.%d.%d", network, i+2), domain
	}
	lines := []string{"127.0.0.1 localhost\n"}
	for name, address := range h.addresses {
		lines = append(lines, address+" "+name+h.domains[name]+"\n")
	}
	h.write("hosts", strings.Join(lines, ""))
}

// run starts a container. mounts maps paths in the container to host directories.
func (h *host) run(name string, args []string, env, mounts map[string]string) *process {
	variables := []string{"HOLDFAST_DISK_RESERVE=1MiB"}
	for key, value := range env {
		if strings.HasPrefix(value, "/") {
			value = h.mounted(value, mounts)
		}
		variables = append(variables, key+"="+strings.Replace(value, "0.0.0.0", h.addresses[name], 1))
	}
	for i := range args {
		if strings.HasPrefix(args[i], "/") {
			args[i] = h.mounted(args[i], mounts)
		}
		args[i] = strings.Replace(args[i], "0.0.0.0", h.addresses[name], 1)
	}
	h.write(name+".env", strings.Join(variables, "\n"))
	return h.start(name, variables, h.binary, args...)
}

func (h *host) mounted(path string, mounts map[string]string) string {
	for target, source := range mounts {
		if rest, ok := strings.CutPrefix(path+"/", target+"/"); ok {
			return filepath.Join(source, rest)
		}
	}
	h.t.Fatalf("%s is in no volume", path)
	return ""
}

// execScript returns a bash script that runs "$@", which must be a holdfast command, in the container $name.
func (h *host) execScript() string {
	return fmt.Sprintf(`[[ $1 == holdfast ]] && mapfile -t env < %q/"$name.env" && exec env -i "${env[@]}" %q "${@:2}"; exit 127`, h.dir, h.binary)
}

// exec runs a command in a container.
func (h *host) exec(name string, command ...string) (string, error) {
	args := slices.Concat([]string{"-c", "name=$0; " + h.execScript(), name}, command)
	output, err := exec.CommandContext(h.t.Context(), "bash", args...).CombinedOutput()
	return string(output), err
}

type process struct {
	*exec.Cmd
	log   string
	ended chan struct{}
}

// start starts a process that is killed when the test ends.
func (h *host) start(name string, env []string, executable string, args ...string) *process {
	log, err := os.CreateTemp(h.dir, "log-")
	testenv.Must(h.t, err)
	defer log.Close()
	p := &process{exec.CommandContext(h.t.Context(), executable, args...), log.Name(), make(chan struct{})}
	p.Dir, p.Env, p.Stdout, p.Stderr = h.dir, env, log, log
	p.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: unix.SIGKILL}
	testenv.Must(h.t, p.Start())
	go func() {
		p.Wait()
		close(p.ended)
	}()
	h.t.Cleanup(func() {
		<-p.ended
		if output := p.output(); h.t.Failed() {
			h.t.Logf("%s ends with:\n%s", name, output[max(0, len(output)-1000):])
		}
	})
	return p
}

func (p *process) hasEnded() bool {
	select {
	case <-p.ended:
		return true
	default:
		return false
	}
}

func (p *process) stop() {
	p.Process.Signal(unix.SIGTERM)
	<-p.ended
}

func (p *process) output() string {
	text, _ := os.ReadFile(p.log)
	return string(text)
}

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	for deadline := time.Now().Add(timeout); !done(); time.Sleep(200 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("waited in vain for %s", what)
		}
	}
}
