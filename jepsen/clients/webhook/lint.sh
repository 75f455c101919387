#!/usr/bin/env bash
# Lints and type-checks the Python and the JavaScript of this folder, ../signatures, ../retries, ../consumers and
# ../cloudwatch, and the Python programs of docs/consumers.md.
# The tools are installed into .clients, once for each change of their versions. Django is not, so any Python 3.11 will do.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
tools=$here/../../../.clients/lint
versions=$(cat "$0" "$here/../javascript/package-lock.json" | cksum)
node=$("$here/../../../packaging/tools" node)
python=$("$here/../../../packaging/tools" python3)
PATH=${node%/*}:$PATH
mkdir -p "$tools"
cd "$tools"
if [[ $(cat installed 2>/dev/null) != "$versions" ]]; then
	"$python" -m venv --clear venv
	venv/bin/pip install --quiet --disable-pip-version-check ruff==0.17.8 mypy==2.5.0 requests==2.34.2
	cp "$here"/../javascript/package{,-lock}.json .
	npm ci --silent --no-audit --no-fund --include=dev
	echo "$versions" >installed
fi
[[ ${1-} != install ]] || exit 0
# The manual introduces each Python program with "Save it as `NAME.py`:".
rm -rf manual && mkdir manual
awk '/ as `[a-z]+\.py`:$/ { file = "manual/" $NF; gsub(/[`:]/, "", file) } /^```/ { code = /python/; next } code { print > file }' \
	"$here/../../../docs/consumers.md"
sources=("$here"/{.,../signatures,../retries,../consumers,../cloudwatch}/*.py manual/*.py)
venv/bin/ruff check --quiet --no-cache --line-length 120 --select E,F,I,B,UP,ANN "${sources[@]}"
venv/bin/ruff format --quiet --no-cache --line-length 120 --diff "${sources[@]}"
venv/bin/mypy --strict --ignore-missing-imports --allow-subclassing-any "${sources[@]}"
cp "$here"/{.,../signatures,../retries,../consumers,../cloudwatch}/*.mjs . # beside their node_modules
node_modules/.bin/tsc --noEmit --allowJs --checkJs --strict --noUnusedLocals --noUnusedParameters --skipLibCheck \
	--module nodenext validate.mjs proxy.mjs signed.mjs retried.mjs parking.mjs cloudwatch.mjs buses.mjs
