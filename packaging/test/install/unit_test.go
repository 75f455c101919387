//go:build linux

package install_test

import (
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"holdfast.internal/internal/testutil/testenv"
	"holdfast.internal/packaging/tool"
)

// unitSetting returns the values of a key in the systemd unit, one per occurrence.
func unitSetting(t *testing.T, key string) []string {
	t.Helper()
	var values []string
	for line := range strings.Lines(read(t, "../../holdfast.service")) {
		if value, found := strings.CutPrefix(line, key+"="); found {
			values = append(values, strings.TrimSpace(value))
		}
	}
	if values == nil {
		t.Fatalf("the unit has no %s", key)
	}
	return values
}

func TestSystemdAcceptsTheUnit(t *testing.T) {
	t.Parallel()
	m := newMachine(t, "systemd-analyze")
	m.run(page(t).installDeb)
	equal(t, m.run("systemd-analyze verify --man=no --recursive-errors=no /lib/systemd/system/holdfast.service"), "")
	m.run("systemd-analyze security --offline=true --threshold=20 /lib/systemd/system/holdfast.service")
}

func TestEachExitCodeRestartsOrWaits(t *testing.T) {
	restarts := map[string]bool{
		"ExitNo": true, "ExitLogError": true, "ExitStall": true, "ExitNoSpace": true,
		"ExitUsage": false, "ExitCorrupt": false, "ExitIdentity": false, "ExitDigest": false, "ExitRestore": false, "ExitCommitted": false,
	}
	source := read(t, tool.Checkout(t), "internal/cli/cmdutil/console.go")
	files, err := filepath.Glob(filepath.Join(tool.Checkout(t), "cluster", "*.go"))
	testenv.Must(t, err)
	for _, file := range files {
		source += read(t, file)
	}
	var waits []string
	for _, constant := range regexp.MustCompile(`\b([Ee]xit[A-Z]\w+) += (\d+)`).FindAllStringSubmatch(source, -1) {
		if restart, known := restarts[constant[1]]; !known {
			t.Errorf("%s: decide whether systemd restarts the node after it", constant[1])
		} else if !restart {
			waits = append(waits, constant[2])
		}
	}
	equal(t, unitSetting(t, "RestartPreventExitStatus")[0], strings.Join(waits, " "))
}

func TestAbortIsNotTakenForAUsageError(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	m.environment = append(m.environment, unitSetting(t, "Environment")...)
	testenv.Contains(t, m.run(native(`
		tar -xzf dist/holdfast-1.2.3-linux-amd64.tar.gz --strip-components 1
		ulimit -c 0
		./holdfast serve &> node.log &
		await $! http://127.0.0.1:4566/health/ready
		kill -ABRT $!
		wait $! || echo "ended by $(kill -l $?)"`)), "ended by ABRT")
}

// allowedSystemCalls expands the unit's system call filter using systemd's own group lists.
func allowedSystemCalls(t *testing.T) map[string]bool {
	t.Helper()
	groups, group := map[string][]string{}, ""
	for line := range strings.Lines(bash(t, ".", `"$1" syscall-filter 2> /dev/null`, tool.Path(t, "systemd-analyze"))) {
		if name := strings.TrimSpace(line); !strings.HasPrefix(line, " ") {
			group = name
		} else if !strings.HasPrefix(name, "#") {
			groups[group] = append(groups[group], name)
		}
	}
	allowed := map[string]bool{}
	var apply func(names []string, deny bool)
	apply = func(names []string, deny bool) {
		for _, name := range names {
			switch {
			case strings.HasPrefix(name, "@"):
				apply(groups[name], deny)
			case deny:
				delete(allowed, name)
			default:
				allowed[name] = true
			}
		}
	}
	for _, filter := range unitSetting(t, "SystemCallFilter") {
		names, deny := strings.CutPrefix(filter, "~")
		apply(strings.Fields(names), deny)
	}
	return allowed
}

// tracedCluster is a script that takes three nodes through load, snapshots, a backup, a reload and a stop, and prints
// the system calls that match the strace filter $1.
const tracedCluster = `
	trap '(($? == 0)) || tail n?.log' EXIT
	tar -xzf dist/holdfast-1.2.3-linux-amd64.tar.gz --strip-components 1
	for n in 1 2 3; do
		setsid strace --daemonize --follow-forks --seccomp-bpf -qq --signal=none --trace="$1" --output n$n.trace \
			./holdfast serve --node n$n --data n$n --listen 0.0.0.0:500$n --admin 0.0.0.0:600$n --insecure \
			--cluster n1=127.0.0.1:7001,n2=127.0.0.1:7002,n3=127.0.0.1:7003 --insecure-peers \
			--audit-log n$n.audit --test-mode --test-snapshot-entries 20 &> n$n.log &
		nodes[n]=$!
	done
	call() { curl -sSf --retry 20 --retry-delay 1 "http://127.0.0.1:500$n/?Action=$1" > /dev/null; }
	for n in 1 2 3; do
		await "${nodes[n]}" http://127.0.0.1:500$n/health/ready
		call 'CreateQueue&QueueName=q'
		queue=QueueUrl=http://127.0.0.1:500$n/000000000000/q
		call "SendMessage&$queue&MessageBody=[1-100]"
		call "ReceiveMessage&$queue&MaxNumberOfMessages=[1-10]"
		await "${nodes[n]}" http://127.0.0.1:600$n/metrics
		until [[ $(find n$n -path '*snap*' -type f) ]]; do call "SendMessage&$queue&MessageBody=more"; sleep 0.1; done
	done
	until ./holdfast snapshot save backup --admin http://127.0.0.1:6001; do kill -0 "${nodes[1]}"; sleep 1; done
	kill -HUP "${nodes[@]}"
	kill "${nodes[@]}"
	for pid in "${nodes[@]}"; do wait "$pid"; done
	cat n?.trace`

func TestNodesKeepToTheFilters(t *testing.T) {
	t.Parallel()
	m := newMachine(t, "strace")
	allowed, families := allowedSystemCalls(t), strings.Fields(unitSetting(t, "RestrictAddressFamilies")[0])
	// Trace only socket and the disallowed calls, so that the nodes run at their usual speed.
	untraced := slices.DeleteFunc(slices.Sorted(maps.Keys(allowed)), func(name string) bool { return name == "socket" })
	trace := m.run(native(tracedCluster), "!?"+strings.Join(untraced, ",?"))
	testenv.Contains(t, trace, "socket(AF_INET", "socket(AF_NETLINK")
	for _, call := range regexp.MustCompile(`(?m)^\d+ +(\w+)\((\w*).*`).FindAllStringSubmatch(trace, -1) {
		name, family := call[1], call[2]
		if strings.HasPrefix(name, "syscall_0x") {
			continue // strace prints this for a thread that exits while being inspected
		}
		if !allowed[name] || name == "socket" && !slices.Contains(families, family) {
			t.Errorf("the unit would refuse %s", call[0])
		}
	}
}
