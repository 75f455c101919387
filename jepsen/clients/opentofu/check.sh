#!/usr/bin/env bash
# The life of main.tf at an empty broker that enforces access: apply, an empty plan, use of
# the key that was made, a change, an empty plan, destroy.
#
#   check.sh PREFIX ENDPOINT
#
# PREFIX is a conda environment with packages.txt. AWS_ACCESS_KEY_ID and
# AWS_SECRET_ACCESS_KEY are the root key.
set -euo pipefail
prefix=$(cd "$1" && pwd) endpoint=$2
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
checks=0

cat >"$work/tofurc" <<-END
	provider_installation {
	  filesystem_mirror { path = "$prefix/plugins" }
	}
END
cp "$here/main.tf" "$work/"
unset AWS_PROFILE AWS_SESSION_TOKEN
export TF_CLI_CONFIG_FILE=$work/tofurc TF_IN_AUTOMATION=1 TF_INPUT=0 TF_VAR_endpoint=$endpoint
export AWS_CONFIG_FILE=/dev/null AWS_SHARED_CREDENTIALS_FILE=/dev/null AWS_EC2_METADATA_DISABLED=true AWS_ENDPOINT_URL=$endpoint

tofu() { timeout 1200 "$prefix/bin/tofu" -chdir="$work" "$@"; }

fail() { # what, then the output of the last step
	echo "opentofu: $1" >&2
	cat "$work/said" >&2
	exit 1
}

step() {
	echo "opentofu: $*" >&2
	tofu "$@" -no-color >"$work/said" 2>&1 || fail "$*: exit status $?"
	checks=$((checks + 1))
}

expect() { # text key service action
	curl --silent --show-error --user "$2" --aws-sigv4 "aws:amz:us-east-1:$3" "$endpoint" --data "Action=$4" >"$work/said"
	grep -qF "$1" "$work/said" || fail "$4: want $1"
	checks=$((checks + 1))
}

step init
step apply -auto-approve
step plan -detailed-exitcode
key=$(tofu output -raw key) queue=$(tofu output -raw queue_url) topic=$(tofu output -raw topic_arn)
expect '<MessageId>' "$key" sqs "SendMessage&QueueUrl=$queue&MessageBody=hello"
expect '<MessageId>' "$key" sns "Publish&TopicArn=$topic&Message=hello"
expect AccessDenied "$key" sqs "ReceiveMessage&QueueUrl=$queue"

export TF_VAR_changed=true
step apply -auto-approve
step plan -detailed-exitcode
expect InvalidClientTokenId "$key" sts GetCallerIdentity

step destroy -auto-approve
root=$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY
expect '<Users></Users>' "$root" iam ListUsers
expect '<Policies></Policies>' "$root" iam 'ListPolicies&Scope=Local'
expect '<ListQueuesResult/>' "$root" sqs ListQueues
expect NotFound "$root" sns "GetTopicAttributes&TopicArn=$topic"
echo "opentofu: $checks steps passed"
