#!/usr/bin/env bash
# The AWS CLI as a client of check.sh: signed.sh AWS.
set -euo pipefail
"$1" --endpoint-url "$AWS_ENDPOINT_URL" sqs create-queue --queue-name cli
"$1" --endpoint-url "$AWS_ENDPOINT_URL" sns create-topic --name cli
