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
LINTER := $(TOOLS)/golangci-lint
LINTER_VERSION := v2.15.0

# The linter runs go vet. With empty caches, go test would analyse all dependencies for it again.
export GOFLAGS += -vet=off

# Opens a recipe line: the stage's time is printed at its end, passed or not.
timed = @TIMEFORMAT='$@: %0R s'; time

# Fetches by the given command, and tries again for a minute when a registry does not answer.
fetch = for pause in 2 10 20 30; do $(1) && exit; sleep $$pause; done; $(1)

## help: list the targets
help:
	@awk '/^## / { i = index($$0, ":"); printf "%-13s %s\n", substr($$0, 4, i - 4), substr($$0, i + 2) }' $(MAKEFILE_LIST)

## build: compile bin/holdfast, one static binary
build:
	@echo 'Building bin/holdfast. The first build downloads and compiles its modules, which can take minutes.' >&2
	CGO_ENABLED=0 $(GO) build -trimpath -ldflags '-s -w -X main.version=$(VERSION)' -o bin/holdfast ./cmd/holdfast

## run: build and run one node on ./holdfast-data (flags in ARGS)
run: build
	exec bin/holdfast serve $(ARGS)

## cluster: three nodes on ./holdfast-cluster behind a balancer; Ctrl-C ends all (flags in ARGS)
cluster: build
	$(GO) build -o bin/holdfast-trial ./jepsen/trial
	exec bin/holdfast-trial $(ARGS)

## rolling: build, and restart the nodes of a running make cluster one by one (the same ARGS)
rolling: build
	$(GO) build -o bin/holdfast-trial ./jepsen/trial
	exec bin/holdfast-trial -roll $(ARGS)

## test: all that CI runs: unit, race, conformance, hosts, cluster, kills, harness, lint, manual, packages, console, fuzz
test: modules unit race conformance hosts faults-beside-tools

# The tests of faults wait for timeouts much of their time, which the others use.
.PHONY: faults-beside-tools fault-lane tool-lane
faults-beside-tools: build
	$(MAKE) -j2 SIDE_BY_SIDE=1 fault-lane tool-lane
fault-lane:
	$(MAKE) SIDE_BY_SIDE= --old-file build cluster-tests kills harness
tool-lane:
	nice -n 5 $(MAKE) SIDE_BY_SIDE= --old-file build lint manual test-packages test-console fuzz

# What the other steps would fetch in passing.
modules:
	@$(call fetch,$(GO) list -deps -test ./... > /dev/null)

## lint: the linters of .golangci.yml; those of the webhook checks and the console (needs Python 3 and Node.js)
lint: $(LINTER) lint-console
	$(timed) $(LINTER) run ./...
	@$(call fetch,jepsen/clients/webhook/lint.sh install)
	$(timed) jepsen/clients/webhook/lint.sh

## fmt: format the code
fmt: $(LINTER)
	$(LINTER) fmt ./...
	jepsen/console/run.sh fmt

# The packages whose tests run in this process, without some; the others start brokers.
packages = $$($(GO) list ./... | grep -v -e /jepsen$$ -e /jepsen/conformance$$ -e /jepsen/hosts$$ -e /jepsen/manual$$ -e /packaging/test/ $(1))

# How long the tests of one package may take: on a slow disk those of kills need 18 minutes.
TIMEOUT = 30m

## unit: the tests of every room
unit:
	$(timed) $(GO) test -timeout $(TIMEOUT) $(call packages)

# What has one goroutine gives the race detector nothing to find, and takes minutes under it.
sequential := -e /jepsen/checker$$ -e /sqs$$ -e /sns$$ -e /iam$$ -e /policy$$ -e /trouble$$ -e /pure/ -e /console/ -e /packaging/
race_test = $(GO) test -race -timeout $(TIMEOUT)

# These packages take minutes under the race detector, mostly for one input after the other.
# race runs the concurrent tests of wal and cmd/holdfast, and race-all runs all of them.
mostly_sequential := -e /wal$$ -e /cmd/holdfast$$ -e /cluster/clock$$ -e /httpapi/console$$ -e /holdfasttest$$ \
	-e /jepsen/bench -e /jepsen/mutate$$ -e /jepsen/nemesis$$ -e /jepsen/workload$$
concurrent_wal := Concurrently|Beside|StartStore|ZerosAhead|ForZeros|DoNotWait|During(WriteLive|A?Snapshot)$$|Overlap|RaftOn|Outlive|StopEnds
concurrent_cli := Stories|SDK$$|Tail|Stop|Restart|Reread|Signal|Hangup|Steering|Member|Backup|DeliveryTrouble|Watchdog|Running

## race: those with goroutines, and a few kills, under the race detector
race:
	$(timed) { $(race_test) $(call packages,$(sequential) $(mostly_sequential)) \
		&& $(race_test) -run '^TestFrozenStays$$' ./sqs && $(race_test) -run '$(concurrent_wal)' ./wal \
		&& $(race_test) -run '$(concurrent_cli)' ./cmd/holdfast \
		&& $(race_test) -run '^Test(Kill|ClusterKill)' ./jepsen; }

## race-all: race, and the slow packages that it leaves out or covers in part
.PHONY: race-all
race-all: race
	$(timed) $(race_test) $$($(GO) list ./... | grep $(mostly_sequential))

## conformance: what AWS answers, in both protocols
conformance:
	$(timed) $(GO) test -count=1 -timeout $(TIMEOUT) ./jepsen/conformance

## kills: kill -9 under load, stops, damaged logs, clients that leave
kills:
	$(timed) $(GO) test -count=1 -timeout $(TIMEOUT) -skip '$(three)' ./jepsen

## hosts: overlays, shared folders, signals, memory limits, IPv6; says what it skips
hosts:
	$(timed) $(GO) test -count=1 -v -timeout $(TIMEOUT) ./jepsen/hosts | grep -v '^=== '

## manual: the commands in the pages of docs/, against real processes
manual:
	$(timed) $(GO) test -count=1 -timeout $(TIMEOUT) ./jepsen/manual

## test-console: the console in Chromium, which is fetched if need be (arguments of playwright test in ARGS)
.PHONY: test-console lint-console
test-console: build lint-console
	$(GO) build -o bin/holdfast-trial ./jepsen/trial
	$(timed) jepsen/console/run.sh $(ARGS)

lint-console:
	@$(call fetch,jepsen/console/run.sh install)
	$(timed) jepsen/console/run.sh lint

## docs: rewrite the tables of docs/ that come from the program
.PHONY: docs
docs:
	HOLDFAST_REWRITE=1 $(GO) test -count=1 -p 1 -run '^TestDocs' ./packaging/test/containers ./cmd/holdfast ./httpapi ./httpapi/admin

## packages: archive, deb, rpm, image and chart in dist/ (fewer: ARGS='-arch amd64 -only deb')
.PHONY: packages
packages:
	CGO_ENABLED=0 $(GO) run -trimpath ./packaging/build $(ARGS)

## test-packages: install and run what make packages builds; says what it skips
.PHONY: test-packages
test-packages: build
	$(timed) HOLDFAST_BIN="$$PWD/bin/holdfast" $(GO) test -count=1 -v -timeout $(TIMEOUT) ./packaging/test/... | grep -v '^=== '

# The tests of three nodes.
three := ^(TestCluster|TestThreeNodes|TestRollingRestart|TestStopOutlastsAPause|TestWipedNodes)

## cluster-tests: three nodes: kills, cuts, disks, clocks, polls, snapshots
cluster-tests:
	$(timed) $(GO) test -count=1 -timeout $(TIMEOUT) -run '$(three)' ./jepsen

## test-cluster: the long form of the same, about an hour
test-cluster: export HOLDFAST_LONG := 1
test-cluster:
	$(timed) $(GO) test -count=1 -v -timeout 3h -run '$(three)' ./jepsen

## harness: the ci profile of holdfast jepsen, with the faults that this user can inject (flags in ARGS)
harness: build
	rm -rf holdfast-runs/ci
	$(timed) bin/holdfast jepsen run --profile ci --seed 1 --out holdfast-runs/ci $(ARGS)

## soak: all faults, failpoints too, for HOURS (default 1), into the ledger (flags in ARGS)
HOURS ?= 1
soak:
	CGO_ENABLED=0 $(GO) build -trimpath -tags failpoint -ldflags '-X main.version=$(VERSION)' -o bin/holdfast-failpoints ./cmd/holdfast
	exec bin/holdfast-failpoints jepsen soak --hours $(HOURS) --ledger jepsen/ledger.jsonl $(ARGS)

## elasticmq: the harness against ElasticMQ in memory, left alone and restarted (needs Java and Maven)
elasticmq: build
	$(timed) jepsen/elasticmq/run.sh

## fuzz: each fuzz target for FUZZTIME (default 10s)
FUZZTIME = 10s
# One worker leaves a core to the tests of faults, beside which CI fuzzes.
FUZZWORKERS = 1
# An interrupt ends a target, not -fuzztime: until go1.27 the end of that time
# fails a healthy target now and then (golang/go#75804).
fuzztime := timeout --foreground --preserve-status --signal INT
fuzz:
	$(timed) $(GO) test -list '^Fuzz' $$(grep -rl --include='*_test.go' --exclude-dir='.?*' '^func Fuzz' . | xargs -n1 dirname | sort -u) \
	| awk '/^Fuzz/ { names[n++] = $$1 } /^ok/ { for (i = 0; i < n; i++) print $$2, names[i]; n = 0 }' \
	| while read -r package name; do \
		echo "$$name in $$package"; \
		$(GO) test -run '^$$' -fuzz "^$$name$$" -exec '$(fuzztime) $(FUZZTIME)' -fuzzminimizetime 10x -parallel $(FUZZWORKERS) "$$package"; \
	done

## bench: measure a node against its floors (text and bench.json), and what access control costs
bench: build
	$(GO) test ./httpapi -run '^$$' -bench VerifyAndDecide
	bin/holdfast bench --floor --json bench.json

## bench-bars: this build against the bars of speed; by turns with another: ARGS='-older PROGRAM'
.PHONY: bench-bars
bench-bars: build
	$(GO) build -o bin/holdfast-bars ./jepsen/bench/bars
	exec bin/holdfast-bars $(ARGS)

## bench-peers: by turns with the brokers and emulators of PEERS (needs micromamba, Java and Maven; flags in ARGS)
PEERS ?= rabbitmq nats elasticmq fauxqs goaws
.PHONY: bench-peers
bench-peers: build
	GO='$(GO)' jepsen/bench/peers/install.sh '$(TOOLS)/peers' $(PEERS)
	$(GO) build -o bin/holdfast-peers ./jepsen/bench/peers
	exec bin/holdfast-peers -tools '$(TOOLS)/peers' $(ARGS) $(PEERS)

## bench-backlog: BACKLOG messages (default 10 million), received after a restart
BACKLOG ?= 10000000
bench-backlog: build
	bin/holdfast bench --backlog $(BACKLOG) --json bench-backlog.json

## bench-scale: what ten times the usual costs; SCALE (default all): busy,queues,connections,backlog,groups,body
SCALE ?= all
.PHONY: bench-scale
bench-scale: build
	bin/holdfast bench --scale '$(SCALE)' --duration 10s --json bench-scale.json $(ARGS)

## test-long: the long forms: slow cases, 100 kills, 10 power losses, 10 minutes a fuzz target
test-long: export HOLDFAST_LONG := 1
test-long: FUZZTIME = 10m
test-long: FUZZWORKERS = $$(nproc)
test-long: TIMEOUT = 1h
test-long: unit conformance kills hosts manual test-console test-packages fuzz

## test-clients: AWS CLI, boto3, JavaScript and Java SDKs against a node
test-clients: build
	$(timed) jepsen/clients/run.sh

## record: keep data folders and answers of the commit RELEASE in jepsen/testdata (needs root)
record:
	$(timed) $(GO) test -count=1 -v -run '^TestRecordRelease$$' ./jepsen -record $(RELEASE)

## mutate: does a short test fail when a line of ROOM (default sqs) is broken? MUTANTS (default 400) are drawn
ROOM ?= sqs
MUTANTS ?= 400
mutate:
	$(timed) $(GO) run ./jepsen/mutate -mutants $(MUTANTS) ./$(ROOM)

## mutants: does the fault harness find each bug of jepsen/mutants? (needs root; numbers and flags in ARGS)
mutants:
	$(timed) $(GO) run ./jepsen/mutants $(ARGS)

## ledger: rewrite the table of docs/ledger.md from jepsen/ledger.jsonl
ledger:
	$(GO) run ./cmd/holdfast jepsen ledger jepsen/ledger.jsonl --write docs/ledger.md

$(LINTER):
	@$(call fetch,GOBIN=$(TOOLS) $(GO) install github.com/golangci/golangci-lint/v2/cmd/golangci-lint@$(LINTER_VERSION))

.PHONY: harness soak elasticmq
.PHONY: help build run cluster rolling cluster-tests test modules test-cluster test-long test-clients bench bench-backlog lint fmt unit race conformance kills hosts manual fuzz record mutate mutants ledger
