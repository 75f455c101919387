#!/usr/bin/env bash
# Usage: jepsen/console/run.sh install | lint | fmt | ARGUMENTS OF playwright test
#
# Checks the console of bin/holdfast in Chromium, or in the program that CHROMIUM names.
set -euo pipefail
[[ ${CHROMIUM-} != [^/]*/* ]] || CHROMIUM=$PWD/$CHROMIUM
cd "$(dirname "$0")"
node=$(../../packaging/tools node)
PATH=$PWD/node_modules/.bin:${node%/*}:$PATH

if ! cmp -s package-lock.json node_modules/.installed; then
	echo "Installing the packages of $PWD." >&2
	npm ci --prefer-offline --no-audit --no-fund --ignore-scripts --include=dev
	cp package-lock.json node_modules/.installed
fi

case ${1-} in
install) ;;
lint)
	tsc
	for file in dist/dagre.min.js LICENSE; do # the console embeds a copy of the version in package.json
		cmp "node_modules/@dagrejs/dagre/$file" "../../httpapi/console/static/third_party/dagre/${file#dist/}"
	done
	biome check --error-on-warnings . ../../httpapi/console/static
	;;
fmt) biome check --write . ../../httpapi/console/static ;;
*)
	# The headless shell is Chromium without its windows, which cost more than the pages.
	CHROMIUM=$(command -v "${CHROMIUM:-$(../../packaging/tools chromium-headless-shell || echo chromium)}") || {
		echo 'Found no browser: set CHROMIUM to the path of Chromium or Chrome.' >&2
		exit 1
	}
	export CHROMIUM
	exec playwright test "$@"
	;;
esac
