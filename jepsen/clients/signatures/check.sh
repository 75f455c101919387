#!/usr/bin/env bash
# Runs a client against a broker that verifies, with the key in the environment: check.sh NAME COMMAND...
# The command calls SQS and SNS at $AWS_ENDPOINT_URL, and prints the code of an error. Told
# "presign" it prints a presigned URL of ListTopics. $PROXY is the URL of proxy.mjs, $PROXY_LOG its output.
set -euo pipefail
name=$1
shift
export AWS_REGION=us-east-1 AWS_DEFAULT_REGION=us-east-1 AWS_PAGER="" AWS_EC2_METADATA_DISABLED=true
export AWS_CONFIG_FILE=/dev/null AWS_SHARED_CREDENTIALS_FILE=/dev/null AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED=true
export FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0

# expect WHAT STATUSES TEXT COMMAND...: the statuses are all that the proxy has seen. Without a
# text the command has to succeed.
expect() {
	local what=$1 want=$2 text=$3 said got code=0
	shift 3
	: >"$PROXY_LOG"
	said=$("$@" 2>&1) || code=$?
	got=$(xargs <"$PROXY_LOG")
	if [[ $got != "$want" || $said != *"$text"* || (-z $text && $code -ne 0) ]]; then
		echo "$name, $what: got '$got', exit code $code and '$said'; want '$want' and '$text'" >&2
		exit 1
	fi
}

expect "direct" "" "" "$@"
export AWS_ENDPOINT_URL=$PROXY
expect "clock behind" "200 200" "" faketime -f -10m "$@"
expect "clock ahead" "200 200" "" faketime -f +10m "$@"
expect "unknown key" 403 InvalidClientTokenId env AWS_ACCESS_KEY_ID=AKIAUNKNOWN "$@"
expect "wrong secret" 403 SignatureDoesNotMatch env AWS_SECRET_ACCESS_KEY=wrong "$@"
case $name in
boto3 | cli) expect "clock an hour behind" 403 "Signature expired" faketime -f -1h "$@" ;;
*) expect "clock an hour behind" "403 200 403 200" "" faketime -f -1h "$@" ;;
esac
if [[ $name != cli ]]; then # which presigns for S3 only
	expect "presigned" 200 "<ListTopicsResult>" curl --silent --noproxy '*' "$("$@" presign)"
fi
echo "$name: signatures are verified"
