# The targets of the README work with GNU make 3.81 and bash 3.2, as on macOS. That make ignores
# .SHELLFLAGS, so their recipes must not rely on -e or pipefail.
.DEFAULT_GOAL := help
ifndef SIDE_BY_SIDE
.NOTPARALLEL:
endif
SHELL := bash
.SHELLFLAGS := -euo pipefail -c

GO ?= go
ARGS ?=
VERSION := $(shell packaging/version)
TOOLS := $(CURDIR)/.tools
LINTER := .tools/golangci-lint
LINTER_VERSION := v2.15.0
GOTESTSUM := .tools/gotestsum
GOTESTSUM_VERSION := v1.13.0
APIDIFF := .tools/apidiff
APIDIFF_VERSION := v0.0.0-20261211212107-2c960c75c82f

# The newest release, whose exported Go API must keep working.
API_RELEASE := 4d6188c2

# All targets compile the same way, so that each package is compiled once.
# The linter runs go vet; go test would analyse all dependencies for it again.
export CGO_ENABLED := 0
export GOFLAGS += -trimpath -vet=off

# Opens a recipe line: the stage's time is printed at its end, passed or not.
timed = @TIMEFORMAT='$@: %0R s'; time

# Fetches by the given command, and tries again for a minute when a registry does not answer.
fetch = for pause in 2 10 20 30; do $(1) && exit; sleep $$pause; done; $(1)

##@ Build

## help: list the targets
help:
	@awk '/^##@ / { printf "%s%s:\n", groups++ ? "\n" : "", substr($$0, 5) } \
		/^## / { i = index($$0, ":"); printf "%-16s %s\n", substr($$0, 4, i - 4), substr($$0, i + 2) }' $(MAKEFILE_LIST)

need-go:
	@command -v $(firstword $(GO)) > /dev/null || { echo '$(firstword $(GO)) is not on PATH. Install Go 1.26 or later: https://go.dev/dl/' >&2; exit 1; }

## build: compile the static binary bin/holdfast
build: need-go
	@[[ -e bin/holdfast ]] || echo 'The first build downloads and compiles the modules, which can take minutes.' >&2
	$(GO) build -ldflags '-s -w -X main.version=$(VERSION)' -o bin/holdfast ./cmd/holdfast

## run: build and run one node with its data in ./holdfast-data (flags in ARGS)
run: build
	exec bin/holdfast serve $(ARGS)

## cluster: run three nodes behind a load balancer, with data in ./holdfast-cluster (flags in ARGS)
cluster: build
	$(GO) build -o bin/holdfast-trial ./jepsen/trial
	exec bin/holdfast-trial $(ARGS)

## rolling: rebuild, then restart the nodes of a running make cluster one at a time (use the same ARGS)
rolling: build
	$(GO) build -o bin/holdfast-trial ./jepsen/trial
	exec bin/holdfast-trial -roll $(ARGS)

## fmt: format the code
fmt: $(LINTER)
	$(LINTER) fmt ./...
	cd $(peers) && ../../../$(LINTER) fmt ./...
	cd $(gohandler) && ../../../../$(LINTER) fmt ./...
	cd $(gosdk) && ../../../../$(LINTER) fmt ./...
	jepsen/console/run.sh fmt

## docs: regenerate the generated tables in docs/
docs:
	HOLDFAST_REWRITE=1 $(GO) test -count=1 -p 1 -run '^TestDocs' ./packaging/test/containers ./internal/cli ./httpapi ./httpapi/admin ./internal/services/lambda/lambdaadmin \
		./internal/services/cloudwatch/cloudwatchadmin ./internal/services/eventbridge/eventsadmin ./internal/services/eventbridge/scheduleradmin ./jepsen/ledger

## packages: build the archives, deb, rpm, image and chart in dist/ (subset: ARGS='-arch amd64 -only deb')
packages:
	$(GO) run ./packaging/build $(ARGS)

##@ Test

# Where the output of go test -json is kept for the summary.
RESULTS = bin/test-results

# How many packages, and tests of a package, run at once. Many tests wait more than they compute.
JOBS = $(shell echo $$(($$(getconf _NPROCESSORS_ONLN) + 2)))

# How long the tests of one package may take.
TIMEOUT = 30m

# $(call go_test,NAME,ARGUMENTS) runs go test, keeps the results under that name, and summarizes them.
FORMAT = pkgname-and-test-fails
go_test = $(timed) { status=0; $(test_env) HOLDFAST_BIN="$$PWD/bin/holdfast" $(GOTESTSUM) --format $(FORMAT) \
	--format-icons text --format-hide-empty-pkg --hide-summary skipped --jsonfile '$(RESULTS)/$(1).json' --raw-command -- \
	$(GO) test -json -count=1 -p $(JOBS) -parallel $(JOBS) -timeout $(TIMEOUT) $(2) || status=$$?; \
	$(report) '$(RESULTS)/$(1).json' && exit $$status; }
report = $(GO) run ./internal/testutil/testenv/report
test-tools: modules build $(GOTESTSUM)

## test: test every package, AWS conformance, recorded data directories and a leader failover (needs only Go)
test: test-tools
	@rm -f '$(RESULTS)'/*.json
	@echo 'Running the tests. The first run compiles them, which takes minutes.' >&2
	$(call go_test,$@,./...)

## test-all: run everything in CI: test, race, linters, privileged faults, harness, browser, packages, manual, fuzz
test-all: prerequisites test test-rest

prerequisites:
	@.ci/prerequisites

# The stages that test-all adds to test. The tests of real processes mostly wait, so the CPU-bound stages run beside them.
test-rest: test-tools lint-console
	$(timed) { status=0; $(MAKE) -k -j2 SIDE_BY_SIDE=1 system-lane compute-lane || status=$$?; \
		$(report) -all '$(RESULTS)'/*.json && exit $$status; }
stages = $(MAKE) SIDE_BY_SIDE= --old-file build --old-file modules --old-file lint-console
system-lane:
	+$(stages) deferred harness test-console test-consumers race
compute-lane:
	+$(stages) fuzz
	+nice -n 10 $(stages) lint test-peers api darwin test-opentofu

# The tests that make test skipped or shortened.
deferred: export HOLDFAST_TEST_ALL := 1
deferred: test-tools
	$(call go_test,$@,$$($(report) -more '$(RESULTS)/test.json'))

# Downloads the modules first, with retries, so that no later step has to.
modules: need-go
	@$(call fetch,$(GO) list -deps -test ./... > /dev/null)

# The module of the peer benchmark.
peers := jepsen/bench/peers

# The module of the Go function and the runtime interface emulator that test-consumers runs.
gohandler := jepsen/clients/consumers/gohandler

# The module of the CloudWatch tests that use the Go SDK.
gosdk := jepsen/clients/cloudwatch/gosdk

## api: compare the exported Go API with the newest release (needs the git history)
api: $(APIDIFF)
	$(timed) .ci/api $(APIDIFF) $(API_RELEASE)

## darwin: compile and vet the code and tests for macOS
# Compiling without optimization is quicker. No file is specific to one architecture of macOS, so one is checked.
darwin_go = GOOS=darwin GOARCH=arm64 $(GO) $(1) -gcflags='all=-N -l'
darwin:
	$(timed) { $(call darwin_go,build) -ldflags=-w -o /dev/null ./cmd/holdfast; $(call darwin_go,vet) ./...; }

test-peers:
	@$(call fetch,$(GO) list -C $(peers) -deps -test ./... > /dev/null)
	$(GO) test -C $(peers) -count=1 ./...

## lint: run the Go linters, and lint the client tests and the console (needs Python 3 and Node.js)
lint: $(LINTER) lint-console
	$(timed) $(LINTER) run ./...
	cd $(peers) && ../../../$(LINTER) run ./...
	@$(call fetch,$(GO) list -C $(gohandler) -deps . > /dev/null)
	cd $(gohandler) && ../../../../$(LINTER) run ./...
	@$(call fetch,$(GO) list -C $(gosdk) -deps -test . > /dev/null)
	cd $(gosdk) && ../../../../$(LINTER) run ./...
	@$(call fetch,jepsen/clients/webhook/lint.sh install)
	$(timed) jepsen/clients/webhook/lint.sh

# $(call packages,GREP_ARGUMENTS) lists the packages whose tests start no broker process, less the given ones.
packages = $$($(GO) list ./... | grep -v -e /jepsen$$ -e /jepsen/conformance$$ -e /jepsen/hosts$$ -e /jepsen/manual$$ -e /packaging/test/ $(1))

# These targets run one part of the tests, in the form that make test-all runs.
parts := race race-all unit conformance kills hosts manual test-packages cluster-tests
$(parts): export HOLDFAST_TEST_ALL := 1
$(parts): test-tools
kills hosts manual test-packages cluster-tests test-cluster: FORMAT = testname

## unit: run the in-process tests
unit:
	$(call go_test,$@,$(call packages))

# These packages are single-threaded, so the race detector would find nothing and take minutes.
sequential := -e /jepsen/checker$$ -e /sqs$$ -e /sns$$ -e /iam$$ -e /policy$$ -e /trouble$$ -e /pure/ -e /console/ -e /packaging/ \
	-e /internal/services/eventbridge/calendar$$
race race-all: test_env = CGO_ENABLED=1

# These packages take minutes under the race detector, mostly in sequential tests.
# race runs the concurrent tests of wal and internal/cli, and race-all runs all of them.
mostly_sequential := -e /wal$$ -e /internal/cli -e /cluster/clock$$ -e /httpapi/console$$ -e /holdfasttest$$ \
	-e /internal/testutil/scenarios$$ -e /internal/services$$ -e /jepsen/bench -e /jepsen/mutate$$ -e /jepsen/nemesis$$ -e /jepsen/workload$$
concurrent_wal := Concurrently|Beside|StartStore|ZerosAhead|ForZeros|DoNotWait|During(WriteLive|A?Snapshot)$$|Overlap|RaftOn|Outlive|StopEnds
concurrent_cli := Stories|SDK$$|Tail|Stop|Restart|Reread|Signal|Hangup|ManagingDeliveries|Member|Backup|DeliveryTrouble|Watchdog|Running

## race: run the concurrent packages and a few crash tests under the race detector
race:
	$(call go_test,race,-race $(call packages,$(sequential) $(mostly_sequential)))
	$(call go_test,race-sqs,-race -run '^TestFrozenStays$$' ./sqs)
	$(call go_test,race-wal,-race -run '$(concurrent_wal)' ./wal)
	$(call go_test,race-cli,-race -run '$(concurrent_cli)' ./internal/cli/...)
	$(call go_test,race-kills,-race -run '^Test(Kill|ClusterKill)' ./jepsen)

## race-all: run race, plus the slow packages that it skips or only partly covers
race-all: race
	$(call go_test,$@,-race $$($(GO) list ./... | grep $(mostly_sequential)))

## conformance: compare responses with those of AWS, in the JSON and query protocols
conformance:
	$(call go_test,$@,./jepsen/conformance)

## manual: run the commands in docs/ against real processes
manual:
	$(call go_test,$@,./jepsen/manual)

## test-console: test the console in Chromium, downloading it if necessary (Playwright arguments in ARGS)
test-console: build lint-console
	$(GO) build -o bin/holdfast-trial ./jepsen/trial
	$(timed) jepsen/console/run.sh $(ARGS)

lint-console:
	@$(call fetch,jepsen/console/run.sh install)
	$(timed) jepsen/console/run.sh lint

## test-packages: install and run the packages that make packages builds
test-packages:
	$(call go_test,$@,./packaging/test/...)

## fuzz: run each fuzz target for FUZZTIME (default 5s)
FUZZTIME = 5s
# CI fuzzes beside the fault tests, so one worker leaves a core for them.
FUZZWORKERS = 1
# An interrupt ends a target, not -fuzztime: until go1.27 the end of that time
# fails a healthy target now and then (golang/go#75804).
fuzztime := timeout --foreground --preserve-status --signal INT
# go test -fuzz would compile all dependencies again, with instrumentation. This instruments the module alone.
fuzz:
	$(timed) for dir in $$(grep -rl --include='*_test.go' --exclude-dir='.?*' '^func Fuzz' . | xargs -n1 dirname | sort -u); do \
		program=$$PWD/bin/fuzz.test corpus=$$($(GO) env GOCACHE)/fuzz/$$($(GO) list $$dir); \
		$(GO) test -c -gcflags='holdfast.internal/...=-d=libfuzzer' -ldflags=-w -o "$$program" $$dir; \
		names=$$("$$program" -test.list '^Fuzz'); \
		for name in $$names; do \
			echo "$$name in $$dir"; \
			(cd $$dir && $(fuzztime) $(FUZZTIME) "$$program" -test.run '^$$' -test.fuzz "^$$name$$" \
				-test.fuzzcachedir "$$corpus" -test.fuzzminimizetime 10x -test.parallel $(FUZZWORKERS)); \
		done; \
	done

## test-long: run the long tests: slow cases, 100 kills, 10 power losses, and 10 minutes per fuzz target
test-long: export HOLDFAST_LONG := 1
test-long: FUZZTIME = 10m
test-long: FUZZWORKERS = $$(nproc)
test-long: TIMEOUT = 3h
test-long: unit conformance kills hosts manual test-console test-packages fuzz

## test-clients: test the AWS CLI, boto3, and the JavaScript and Java SDKs against a node
test-clients: build
	$(timed) jepsen/clients/run.sh

# Runs client tests, with the Node.js and Python that packaging/tools provides. Only the directories of fetched
# programs go first: /usr/bin there would hide the other one, or go.
clients = PATH=$$(packaging/tools node python3 | sed -n 's|\(/conda/.*\)/.*|\1:|p' | tr -d '\n')$$PATH jepsen/clients/run.sh

## test-consumers: test queue controls, event source mappings, buses, schedules and CloudWatch with real clients (needs Linux)
test-consumers: build
	@$(call fetch,$(clients) install_consumers > /dev/null)
	$(timed) $(clients) controls parking mappings buses functions web-identity cloudwatch-boto3 cloudwatch-go

## test-opentofu: manage roles, functions, mappings, alarms, buses and schedules with OpenTofu (needs Linux and micromamba)
test-opentofu: build
	@$(call fetch,$(clients) install_opentofu > /dev/null)
	$(timed) $(clients) mappings-opentofu serverless-opentofu

go_install = @$(call fetch,GOBIN='$(TOOLS)' $(GO) install $(1))
$(LINTER):
	$(call go_install,github.com/golangci/golangci-lint/v2/cmd/golangci-lint@$(LINTER_VERSION))
$(GOTESTSUM):
	$(call go_install,gotest.tools/gotestsum@$(GOTESTSUM_VERSION))
$(APIDIFF):
	$(call go_install,golang.org/x/exp/cmd/apidiff@$(APIDIFF_VERSION))

.PHONY: help need-go build run cluster rolling fmt docs packages test-tools test test-all prerequisites test-rest system-lane
.PHONY: compute-lane deferred modules api darwin test-peers lint kills hosts manual test-packages cluster-tests test-cluster unit
.PHONY: race race-all conformance test-console lint-console fuzz test-long test-clients test-consumers test-opentofu

include jepsen/harness.mk jepsen/bench.mk
