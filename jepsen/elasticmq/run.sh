#!/usr/bin/env bash
# Runs the harness against ElasticMQ on loopback: left alone, and killed and started
# again under load. It keeps its messages in memory, so the harness must find them lost then.
#
#   HOLDFAST_BIN  the harness (bin/holdfast)
#   PORT          of ElasticMQ (19324)
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../.." && pwd)
holdfast=${HOLDFAST_BIN:-$root/bin/holdfast}
port=${PORT:-19324}
out=$root/holdfast-runs/elasticmq
rm -rf "$out"
mkdir -p "$out"
trap 'kill $(jobs -p) 2>/dev/null || true' EXIT

echo 'Fetching ElasticMQ.' >&2
mvn --quiet --batch-mode --file "$here/pom.xml" -Dmdep.outputFile="$out/classpath" \
	org.apache.maven.plugins:maven-dependency-plugin:3.6.1:build-classpath

# await PID FILE TEXT: waits until the process has written the text into the file.
await() {
	until grep -qs "$3" "$2"; do
		kill -0 "$1" 2>/dev/null || { cat "$2" >&2; exit 1; }
		sleep 0.2
	done
}

start() { # log options
	java -XX:TieredStopAtLevel=1 -cp "$(cat "$out/classpath")" "${@:2}" -Drest-stats.enabled=false \
		-Drest-sqs.bind-hostname=127.0.0.1 -Drest-sqs.bind-port="$port" \
		-Dnode-address.host=127.0.0.1 -Dnode-address.port="$port" org.elasticmq.server.Main >"$out/$1" 2>&1 &
	server=$!
	await "$server" "$out/$1" 'ElasticMQ server .* started'
}

load() { # folder workloads
	"$holdfast" jepsen run --endpoint "http://127.0.0.1:$port" --no-faults --access-key x --secret-key x \
		--workloads "$2" --seed 1 --time 20s --rate 20 --out "$out/$1" >"$out/$1.log" 2>&1 &
}

start first.log
echo 'Running each workload separately, because a run stops at its first violation.' >&2
runs=()
for workload in standard fifo delay dlq move registry purge limits batch reads; do
	load "$workload" "$workload"
	runs+=($!)
done
wait "${runs[@]}" || true

echo 'Running the delay workload twice across a restart. The configuration declares the queue of one of the runs.' >&2
load restarted delay
runs=($!)
load declared delay
runs+=($!)
await "${runs[0]}" "$out/restarted.log" 'all covered'
await "${runs[1]}" "$out/declared.log" 'all covered'
queue=$(grep -o -m 1 'jepsen-[a-z0-9]*-delay' "$out/declared/run.json")
kill -KILL "$server"
wait "$server" 2>/dev/null || true
start second.log "-Dqueues.$queue.delay=5s" "-Dqueues.$queue.defaultVisibilityTimeout=2s"
wait "${runs[@]}" || true

echo "Reports in $out:"
cd "$out"
grep -E '^(VIOLATION|verdict)' -- */report.txt
if ! grep -q '^verdict: valid' delay/report.txt || ! grep -q P1-loss declared/report.txt; then
	echo 'The workload delay should be valid without the restart, and show a loss with it.' >&2
	exit 1
fi
