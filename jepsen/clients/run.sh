#!/usr/bin/env bash
# Runs unmodified AWS clients against a broker: the AWS CLI, boto3 (a current
# one, which speaks AWS JSON to SQS, and an old one, which speaks AWS Query), the AWS
# SDKs for JavaScript v3 and Java v2, with their checksum validation on, and what is
# built on them: sqs-consumer and sqs-producer, Celery, Spring Cloud AWS; and
# validators and a webhook against brokers of their own, over https; and Terraform, when told to.
#
#   run.sh                starts bin/holdfast on a free loopback port, fresh data
#   run.sh boto3 java     only these of: cli boto3 boto3-query celery javascript consumer java spring sns-validator
#                         webhook webhook-ruby signatures sigv4-suite retries
#                         cloudwatch-boto3 cloudwatch-go cloudwatch-javascript cloudwatch-java, each also with -query
#                         cloudwatch-rules buses-javascript buses-java
#   run.sh controls       the tests in consumers/, which need Linux: controls parking mappings buses functions
#                         web-identity mappings-opentofu serverless-opentofu
#   run.sh terraform      builds Terraform and its provider first (ten minutes of processor time)
#   HOLDFAST_TERRAFORM=FOLDER run.sh terraform    with the terraform and terraform-provider-aws of the folder
#   run.sh opentofu       users, keys and policies; OpenTofu and its provider come from conda-forge
#   HOLDFAST_ENDPOINT=http://127.0.0.1:4566 run.sh    against a running broker
#
# The clients are installed into .clients at the versions that are locked here,
# once for each change of a lock file.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../.." && pwd)
cache=$root/.clients
mkdir -p "$cache"

# install NAME LOCKFILE COMMAND...: runs the command unless it ran for this lock file.
install() {
	local name=$1 lock=$2 stamp
	shift 2
	stamp=$cache/$name.installed
	cmp -s "$lock" "$stamp" && return
	echo "installing $name" >&2
	"$@" || return
	cp "$lock" "$stamp"
}

venv() { # folder requirements
	rm -rf "${cache:?}/$1"
	python3 -m venv "$cache/$1"
	"$cache/$1/bin/pip" install --quiet --disable-pip-version-check --requirement "$here/python/$2"
}

npm_packages() { # [folder]
	local folder=${1:-javascript}
	rm -rf "${cache:?}/$folder"
	mkdir -p "$cache/$folder"
	cp "$here/$folder/package.json" "$here/$folder/package-lock.json" "$cache/$folder/"
	(cd "$cache/$folder" && npm ci --silent --no-audit --no-fund)
}

maven() { # folder arguments
	local folder=$1
	shift
	mvn --quiet --batch-mode -Dmaven.repo.local="$cache/m2" -Dclients.dir="$cache/$folder" \
		--file "$here/$folder/pom.xml" "$@" >"$cache/maven.log" 2>&1 || { cat "$cache/maven.log" >&2; return 1; }
}

jars() { # folder
	rm -rf "${cache:?}/$1"
	maven "$1" dependency:copy-dependencies -DoutputDirectory="$cache/$1/lib"
}

run_java() { # folder class
	install "$1" "$here/$1/pom.xml" jars "$1"
	maven "$1" compile
	command java -cp "$cache/$1/target/classes:$cache/$1/lib/*" "$2" "$endpoint"
}

cli() {
	install venv "$here/python/requirements.txt" venv venv requirements.txt
	"$here/cli/check.sh" "$cache/venv/bin/aws" "$endpoint"
	"$here/cli/check_sns.sh" "$cache/venv/bin/aws" "$endpoint"
}

boto3() {
	install venv "$here/python/requirements.txt" venv venv requirements.txt
	"$cache/venv/bin/python" "$here/python/check.py" boto3 "$endpoint"
	"$cache/venv/bin/python" "$here/python/check_sns.py" boto3 "$endpoint"
}

boto3-query() {
	install venv-query "$here/python/requirements-query.txt" venv venv-query requirements-query.txt
	"$cache/venv-query/bin/python" "$here/python/check.py" boto3-query "$endpoint"
	"$cache/venv-query/bin/python" "$here/python/check_sns.py" boto3-query "$endpoint"
}

celery() {
	install venv-celery "$here/python/requirements-celery.txt" venv venv-celery requirements-celery.txt
	PYTHONDONTWRITEBYTECODE=1 "$cache/venv-celery/bin/python" "$here/python/celery_check.py" "$endpoint"
}

run_node() { # program
	install javascript "$here/javascript/package-lock.json" npm_packages
	cp "$here/javascript/$1" "$cache/javascript/" # beside its node_modules
	AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED=true node "$cache/javascript/$1" "$endpoint"
}

javascript() {
	run_node check.mjs
	run_node check_sns.mjs
}

consumer() { run_node consumer.mjs; }

java() {
	run_java java holdfast.SqsCheck
	run_java java holdfast.SnsCheck
}

spring() { run_java spring holdfast.SpringCheck; }

# Validators fetch certificates over https only, and from the host that they are
# told: a broker with a certificate of its own, whose URLs say where it listens.
serve_https() {
	tls=$(mktemp -d)
	openssl req -x509 -newkey rsa:2048 -nodes -keyout "$tls/key.pem" -out "$tls/cert.pem" -days 2 \
		-subj /CN=localhost -addext subjectAltName=DNS:localhost 2>/dev/null
	serve --tls-cert "$tls/cert.pem" --tls-key "$tls/key.pem"
	mv "$tls/cert.pem" "$data/"
	rm -rf "$tls"
	endpoint=https://localhost:${endpoint##*:}
	"$root/bin/holdfast" settings set public-url "$endpoint" --admin "$admin" >/dev/null
}

sns-validator() (
	serve_https
	NODE_EXTRA_CA_CERTS=$data/cert.pem run_node check_sns.mjs
)

# django-sns-view needs Python 3.12.
webhook_venv() {
	if ! python3 -c 'import sys; sys.exit(sys.version_info < (3, 12))'; then
		micromamba create --quiet --yes --prefix "$cache/python" --channel conda-forge python=3.12 || return
		local PATH=$cache/python/bin:$PATH
	fi
	venv venv-webhook requirements-webhook.txt
}

# play_webhook leaves what a webhook was posted in $data/posted.json.
play_webhook() {
	install venv-webhook "$here/python/requirements-webhook.txt" webhook_venv
	serve_https
	REQUESTS_CA_BUNDLE=$data/cert.pem "$cache/venv-webhook/bin/python" "$here/webhook/webhook.py" "$endpoint" "$data/posted.json" \
		2>"$data/webhook.log" || { cat "$data/webhook.log" >&2; return 1; }
}

webhook() (
	install javascript "$here/javascript/package-lock.json" npm_packages
	play_webhook
	cp "$here/webhook/validate.mjs" "$cache/javascript/"
	NODE_EXTRA_CA_CERTS=$data/cert.pem node "$cache/javascript/validate.mjs" "$endpoint" "$data/posted.json"
)

webhook-ruby() (
	if ! ruby -e 'require "aws-sdk-v1"' 2>/dev/null; then
		echo "webhook-ruby: skipped: it needs the gem aws-sdk-v1 (Debian: ruby-aws-sdk)" >&2
		return 77
	fi
	play_webhook
	SSL_CERT_FILE=$data/cert.pem ruby "$here/webhook/validate.rb" "$endpoint" "$data/posted.json"
)

# A broker of its own that verifies, a user, and a proxy in front.
signatures() (
	if ! command -v faketime >/dev/null; then
		echo "signatures: skipped: it needs faketime" >&2
		return 77
	fi
	install venv "$here/python/requirements.txt" venv venv requirements.txt
	install javascript "$here/javascript/package-lock.json" npm_packages
	install java "$here/java/pom.xml" jars java
	maven java compile
	cp "$here/signatures/signed.mjs" "$cache/javascript/"
	serve
	export HOLDFAST_ADMIN=$admin AWS_ENDPOINT_URL=$endpoint PROXY_LOG=$data/statuses PROXY AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY
	coproc node "$here/signatures/proxy.mjs" "$endpoint" "$PROXY_LOG"
	read -r -u "${COPROC[0]}" PROXY
	key=$("$root/bin/holdfast" user add app --policy AmazonSQSFullAccess --policy AmazonSNSFullAccess --key)
	eval "$key"
	"$root/bin/holdfast" settings set public-url "$PROXY" >/dev/null
	"$root/bin/holdfast" settings set access enforce >/dev/null
	cd "$here/signatures"
	./check.sh boto3 "$cache/venv/bin/python" signed.py
	./check.sh cli ./signed.sh "$cache/venv/bin/aws"
	./check.sh javascript node "$cache/javascript/signed.mjs"
	./check.sh java java -cp "$cache/java/target/classes:$cache/java/lib/*" holdfast.Signed
)

# AWS's suite of signed requests, from its crate aws-sigv4.
sigv4-suite() {
	local version=1.7.2 suite
	if ! command -v cargo >/dev/null; then
		echo "sigv4-suite: skipped: it needs cargo" >&2
		return 77
	fi
	cargo info --quiet "aws-sigv4@$version" >/dev/null # downloads and unpacks it
	suite=("${CARGO_HOME:-$HOME/.cargo}"/registry/src/*/"aws-sigv4-$version"/aws-signing-test-suite/v4)
	HOLDFAST_SIGV4_SUITE=${suite[0]} go -C "$root" test ./sigv4 -count 1 -run PublicSuite
}

# Three nodes of their own, behind a proxy that drops the first answer to each call.
retries() {
	install venv "$here/python/requirements.txt" venv venv requirements.txt
	install javascript "$here/javascript/package-lock.json" npm_packages
	install java "$here/java/pom.xml" jars java
	maven java compile
	cp "$here/retries/retried.mjs" "$cache/javascript/"
	retried "$cache/venv/bin/python" "$here/retries/retried.py"
	retried node --no-warnings "$cache/javascript/retried.mjs"
	retried java -cp "$cache/java/target/classes:$cache/java/lib/*" holdfast.Retried
}

retried() { # command
	HOLDFAST_TEST_ALL=1 HOLDFAST_BIN=$root/bin/holdfast go -C "$root" test ./jepsen -count 1 -v -run TestClusterStoresRetriedSendsOnce -args "$@"
}

# 77, as of a test that is skipped, where Terraform is not there and cannot be built.
terraform() {
	local folder=${HOLDFAST_TERRAFORM:-$cache/terraform}
	if [[ -z ${HOLDFAST_TERRAFORM:-} ]] && ! install terraform "$here/terraform/build.sh" "$here/terraform/build.sh" "$folder"; then
		echo "terraform: skipped: it cannot be built here" >&2
		return 77
	fi
	"$here/terraform/check.sh" "$folder" "$endpoint"
}

install_opentofu() {
	local packages=$here/opentofu/packages.txt
	if [[ -n ${HOLDFAST_OPENTOFU:-} ]]; then
		HOLDFAST_OPENTOFU=$(cd "$HOLDFAST_OPENTOFU" && pwd) # the tests run in another directory
		return
	fi
	export HOLDFAST_OPENTOFU=$cache/opentofu
	install opentofu "$packages" micromamba create --quiet --yes --prefix "$HOLDFAST_OPENTOFU" --channel conda-forge --file "$packages"
}

opentofu() (
	install_opentofu
	export AWS_ACCESS_KEY_ID=root AWS_SECRET_ACCESS_KEY=secret-of-this-test-only
	serve --root-access-key root --root-secret-key-file <(echo "$AWS_SECRET_ACCESS_KEY")
	"$here/opentofu/check.sh" "$HOLDFAST_OPENTOFU" "$endpoint"
)

# serve_consumers FLAG... starts a broker whose settings the tests may change, and points every AWS client at it.
serve_consumers() {
	serve "$@"
	unset "${!AWS_@}"
	export HOLDFAST_BIN=$root/bin/holdfast HOLDFAST_ADMIN=$admin AWS_ENDPOINT_URL=$endpoint AWS_DEFAULT_REGION=us-east-1 \
		AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test AWS_EC2_METADATA_DISABLED=true \
		AWS_CONFIG_FILE=/dev/null AWS_SHARED_CREDENTIALS_FILE=/dev/null
}

# The flags that shorten the minute of metrics and alarms.
short_minute=(--test-mode --test-minute 1s)

# unittest NAME... runs tests of consumers/ and cloudwatch/ against the current broker. Unless $python is set, they use
# the AWS CLI and boto3 that the manual's tests install too.
unittest() {
	local aws
	[[ -n ${python-} ]] || aws=$("$root/packaging/tools" aws)
	PYTHONPATH=$here/consumers:$here/cloudwatch "${python:-${aws%/*}/python}" -m unittest "$@"
}

install_lambda() {
	export LAMBDA_TOOLS=$cache/lambda
	install venv-lambda "$here/python/requirements-lambda.txt" venv lambda/venv requirements-lambda.txt
	go -C "$here/consumers/gohandler" build -o "$LAMBDA_TOOLS/" . tool
}

# A separate step, so that make can retry the downloads without retrying a failed test.
install_consumers() {
	install javascript "$here/javascript/package-lock.json" npm_packages
	install_lambda
	go -C "$here/cloudwatch/gosdk" list -deps -test >/dev/null
}

controls() (
	serve_consumers
	unittest test_controls
)

web-identity() (
	serve_consumers
	unittest test_web_identity
)

parking() (
	install javascript "$here/javascript/package-lock.json" npm_packages
	cp "$here/consumers/parking.mjs" "$cache/javascript/"
	serve_consumers
	node --no-warnings "$cache/javascript/parking.mjs" "$endpoint"
)

mappings() (
	serve_consumers
	unittest test_mappings
)

buses() (
	serve_consumers
	unittest test_buses
)

buses-javascript() (
	install javascript "$here/javascript/package-lock.json" npm_packages
	cp "$here/consumers/buses.mjs" "$cache/javascript/"
	serve_consumers
	node --no-warnings "$cache/javascript/buses.mjs" "$endpoint"
)

buses-java() (
	serve_consumers
	run_java java holdfast.BusesCheck
)

mappings-opentofu() (
	install_opentofu
	serve_consumers "${short_minute[@]}"
	unittest test_opentofu
)

serverless-opentofu() (
	local secret=secret-of-this-test-only
	install_opentofu
	export AWS_ACCESS_KEY_ID=root AWS_SECRET_ACCESS_KEY=$secret # for the readiness check
	serve_consumers "${short_minute[@]}" --root-access-key root --root-secret-key-file <(echo "$secret")
	AWS_ACCESS_KEY_ID=root AWS_SECRET_ACCESS_KEY=$secret unittest test_serverless
)

functions() (
	install_lambda
	serve_consumers
	unittest test_functions test_events
)

# Each CloudWatch test fails unless its SDK speaks the protocol in CLOUDWATCH_PROTOCOL.
cloudwatch-boto3() {
	local class job jobs=() status=0
	install_lambda
	export CLOUDWATCH_PROTOCOL=json
	(serve_consumers; unittest test_metrics test_alarms test_wire test_access) &
	jobs+=($!)
	for class in BrokerMetrics Notifications; do # They mostly wait, so they run at the same time.
		(serve_consumers "${short_minute[@]}"; unittest "test_evaluation.$class") &
		jobs+=($!)
	done
	for job in "${jobs[@]}"; do wait "$job" || status=1; done
	return $status
}

# These need many seconds without a stall, so they do not run beside other tests.
cloudwatch-rules() (
	serve_consumers "${short_minute[@]}"
	CLOUDWATCH_PROTOCOL=json unittest test_evaluation.Rules
)

cloudwatch-boto3-query() (
	local name=cloudwatch-query
	install "venv-$name" "$here/python/requirements-$name.txt" venv "venv-$name" "requirements-$name.txt"
	serve_consumers
	CLOUDWATCH_PROTOCOL=query python=$cache/venv-$name/bin/python \
		unittest test_metrics.Metrics test_alarms.Alarms test_alarms.CommandLine
)

go_sdk() ( # protocol flags
	serve_consumers "${short_minute[@]}"
	CLOUDWATCH_PROTOCOL=$1 go -C "$here/cloudwatch/gosdk" test -count 1 -parallel 8 "${@:2}"
)

cloudwatch-go() { go_sdk cbor; }

cloudwatch-go-query() { go_sdk query -modfile query.mod; }

javascript_sdk() ( # protocol folder
	cp "$here/cloudwatch/cloudwatch.mjs" "$cache/$2/"
	serve_consumers "${short_minute[@]}"
	CLOUDWATCH_PROTOCOL=$1 node --no-warnings "$cache/$2/cloudwatch.mjs" "$endpoint"
)

cloudwatch-javascript() {
	install javascript "$here/javascript/package-lock.json" npm_packages
	javascript_sdk json javascript
}

# The older client is installed below the current ones, so that it finds those of SQS and SNS.
cloudwatch-javascript-query() {
	install javascript "$here/javascript/package-lock.json" npm_packages
	install javascript/query "$here/javascript/query/package-lock.json" npm_packages javascript/query
	javascript_sdk query javascript/query
}

cloudwatch-java() (
	serve_consumers "${short_minute[@]}"
	CLOUDWATCH_PROTOCOL=cbor run_java java holdfast.CloudWatchCheck
)

cloudwatch-java-query() (
	local lib=$cache/java-query
	maven java compile
	rm -rf "$lib"
	maven java dependency:copy-dependencies -Dawssdk.version=2.40.5 -DoutputDirectory="$lib"
	serve_consumers "${short_minute[@]}"
	CLOUDWATCH_PROTOCOL=query command java -cp "$cache/java/target/classes:$lib/*" holdfast.CloudWatchCheck "$endpoint"
)

# serve starts a broker, with more flags if given, and sets endpoint and admin to
# where it listens.
serve() {
	data=$(mktemp -d)
	mkfifo "$data/announced"
	"$root/bin/holdfast" serve --json --data "$data/node" --listen 127.0.0.1:0 --admin 127.0.0.1:0 "$@" \
		>"$data/announced" 2>"$data/log" &
	broker=$!
	trap stop EXIT
	# The first line names the API port; the rest of the output is read and dropped.
	exec 3<"$data/announced"
	read -r -u 3 announcement || true
	cat <&3 >/dev/null &
	endpoint=$(announced api)
	admin=$(announced admin)
	for _ in {1..200}; do
		"$root/bin/holdfast" status --admin "$admin" >/dev/null 2>&1 && return
		sleep 0.1
	done
	echo "the broker did not become ready" >&2
	return 1
}

announced() { python3 -c 'import json, sys; print(json.loads(sys.argv[1])[sys.argv[2]])' "$announcement" "$1"; }

stop() {
	local status=$?
	kill -TERM "$broker" 2>/dev/null || true
	wait "$broker" || status=$?
	[[ $status -eq 0 ]] || tail -n 50 "$data/log" >&2
	rm -rf "$data"
	exit "$status"
}

endpoint=${HOLDFAST_ENDPOINT:-}
[[ -n $endpoint ]] || serve

clients=("$@")
[[ ${#clients[@]} -gt 0 ]] || clients=(cli boto3 boto3-query celery javascript consumer java spring sns-validator webhook webhook-ruby signatures sigv4-suite retries
	cloudwatch-{boto3,go,javascript,java}{,-query} cloudwatch-rules buses-{javascript,java})
passed=0 failed=0 skipped=0
for client in "${clients[@]}"; do
	set +e # as a condition the client would run without -e
	(set -e; "$client")
	status=$?
	set -e
	if [[ $status -eq 0 ]]; then
		passed=$((passed + 1))
	elif [[ $status -eq 77 ]]; then
		skipped=$((skipped + 1))
	else
		failed=$((failed + 1))
		echo "$client: FAILED" >&2
	fi
done
echo "$passed passed, $failed failed, $skipped skipped"
[[ $failed -eq 0 ]]
