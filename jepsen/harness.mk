# Included by the Makefile.
##@ Harness

## kills: test kill -9 under load, shutdowns, corrupt logs and client disconnects
kills:
	$(call go_test,$@,-skip '$(three)' ./jepsen)

## hosts: test overlay and shared file systems, signals, memory limits and IPv6
hosts:
	$(call go_test,$@,./jepsen/hosts)

# The tests of three nodes.
three := ^(TestCluster|TestThreeNodes|TestRollingRestart|TestStopOutlastsAPause|TestWipedNodes)

## cluster-tests: test three nodes with crashes, partitions, disk and clock faults, long polls and snapshots
cluster-tests:
	$(call go_test,$@,-run '$(three)' ./jepsen)

## test-cluster: run the long version of cluster-tests (about two hours on two cores)
test-cluster: export HOLDFAST_LONG := 1
test-cluster: TIMEOUT = 3h
test-cluster: test-tools
	$(call go_test,$@,-run '$(three)' ./jepsen)

## sim: simulate clusters under random faults for SEEDS seeds (default 200), beginning with SEED (flags in ARGS)
SEED ?= 1
SEEDS ?= 200
REPEAT ?= 1
sim: need-go
	@[[ '$(SEED) $(SEEDS) $(REPEAT)' =~ ^(0|[1-9][0-9]*)(\ [1-9][0-9]*){2}$$ ]] || { echo 'SEED must be a whole number, and SEEDS and REPEAT at least 1.' >&2; exit 2; }
	$(GO) test ./cluster -count=1 -timeout 0 -v -run '^TestSimulation$$' -sim.seed $(SEED) -sim.seeds $(SEEDS) -sim.repeat $(REPEAT) $(ARGS)

## harness: run the ci profile of holdfast jepsen with the faults that this user can inject (flags in ARGS)
harness: build
	rm -rf holdfast-runs/ci
	$(timed) bin/holdfast jepsen run --profile ci --encrypted-nodes 2 --seed 1 --out holdfast-runs/ci $(if $(filter true,$(CI)),--mode netns) $(ARGS)
	@if [[ $${CI-} == true ]] && grep -q '"skipped"' holdfast-runs/ci/report.json; then echo 'A skipped fault is a failure in CI.' >&2; exit 1; fi

## soak: inject all faults and failpoints for HOURS (default 1), and record the run in the ledger (flags in ARGS)
HOURS ?= 1
soak:
	$(GO) build -tags failpoint -ldflags '-X main.version=$(VERSION)' -o bin/holdfast-failpoints ./cmd/holdfast
	exec bin/holdfast-failpoints jepsen soak --hours $(HOURS) --ledger jepsen/ledger.jsonl $(ARGS)

## elasticmq: run the harness against in-memory ElasticMQ, with and without restarts (needs Java and Maven)
elasticmq: build
	$(timed) jepsen/elasticmq/run.sh

## record: save data directories and responses of the commit RELEASE in jepsen/testdata (needs root)
record:
	$(timed) $(GO) test -count=1 -v -run '^TestRecordRelease$$' ./jepsen -record $(RELEASE)

## mutate: mutation-test the package PACKAGE (default sqs) with MUTANTS (default 400) random mutations
# ROOM is the former name of PACKAGE.
PACKAGE ?= $(or $(ROOM),sqs)
MUTANTS ?= 400
mutate:
	$(timed) $(GO) run ./jepsen/mutate -mutants $(MUTANTS) ./$(PACKAGE)

## mutants: check that the fault harness detects each bug in jepsen/mutants (needs root; numbers and flags in ARGS)
mutants:
	$(timed) $(GO) run ./jepsen/mutants $(ARGS)

## ledger: regenerate the table in docs/harness.md from jepsen/ledger.jsonl
ledger:
	HOLDFAST_REWRITE=1 $(GO) test -count=1 -run '^TestDocs' ./jepsen/ledger

.PHONY: kills hosts cluster-tests test-cluster sim harness soak elasticmq record mutate mutants ledger
