#!/usr/bin/env bash
# Runs the harness against ElasticMQ on loopback, twice: left alone, and killed and started
# again under load. It keeps its messages in memory, so the second run must find them lost.
#
#   HOLDFAST_BIN  the harness (bin/holdfast)
#   PORT          of ElasticMQ (19324)
#   WORKLOADS     of both runs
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

start() { # log
	java -XX:TieredStopAtLevel=1 -cp "$(cat "$out/classpath")" -Drest-stats.enabled=false \
		-Drest-sqs.bind-hostname=127.0.0.1 -Drest-sqs.bind-port="$port" \
		-Dnode-address.host=127.0.0.1 -Dnode-address.port="$port" org.elasticmq.server.Main >"$out/$1" 2>&1 &
	server=$!
	await "$server" "$out/$1" 'ElasticMQ server .* started'
}

load() { # folder
	"$holdfast" jepsen run --endpoint "http://127.0.0.1:$port" --no-faults --access-key x --secret-key x \
		--workloads "${WORKLOADS:-standard}" --seed 1 --time 30s --rate 100 --out "$out/$1" 2> >(tee "$out/$1.log" >&2) &
	harness=$!
}

start first.log
load calm
wait "$harness" || true

load restarted
await "$harness" "$out/restarted.log" 'ops='
kill -KILL "$server"
wait "$server" 2>/dev/null || true
start second.log
wait "$harness" || true

tail -n 1 "$out"/{calm,restarted}/report.txt
if grep -q P1-loss "$out/calm/report.txt" || ! grep -q P1-loss "$out/restarted/report.txt"; then
	echo 'The harness should have found a loss after the restart, and only then.' >&2
	exit 1
fi
