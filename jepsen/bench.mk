# Included by the Makefile.
##@ Benchmarks

## bench: benchmark one node against disk and network baselines (text and bench.json), and measure access control overhead
bench: build
	$(GO) test ./internal/httpapi/awsapi -run '^$$' -bench VerifyAndDecide
	bin/holdfast bench --floor --json bench.json

## bench-bars: measure the cost of a message on one node and on three (compare with another build: ARGS='-older BINARY')
bench-bars: build
	$(GO) build -o bin/holdfast-bars ./jepsen/bench/bars
	exec bin/holdfast-bars $(ARGS)

## bench-peers: compare with the brokers and emulators in PEERS (needs micromamba, Java and Maven; flags in ARGS)
PEERS ?= rabbitmq nats elasticmq fauxqs goaws
bench-peers: build
	GO='$(GO)' jepsen/bench/peers/install.sh '$(TOOLS)/peers' $(PEERS)
	$(GO) build -C $(peers) -o "$$PWD/bin/holdfast-peers" .
	exec bin/holdfast-peers -tools '$(TOOLS)/peers' $(ARGS) $(PEERS)

## bench-cluster: measure failover time, delivery throughput and retry window overhead on three nodes
bench-cluster: build
	HOLDFAST_BIN="$$PWD/bin/holdfast" $(GO) test ./jepsen -run '^$$' -bench Failover -benchtime 50x
	HOLDFAST_BIN="$$PWD/bin/holdfast" $(GO) test ./jepsen -run '^$$' -bench 'PostRate|SendRetryCost' -benchtime 1x

## bench-mapping: compare an event source mapping with SDK pollers (flags of go test in ARGS), and measure its peak memory
bench-mapping: build
	HOLDFAST_BIN="$$PWD/bin/holdfast" $(GO) test ./jepsen -timeout 0 -run '^$$' -bench MappingDrain -benchtime 5x $(ARGS)
	HOLDFAST_BIN="$$PWD/bin/holdfast" $(GO) test ./jepsen -count=1 -v -run '^TestMappingMemory' -long

## bench-alarms: measure the share of metrics and alarms in a CPU profile under send load
bench-alarms: build
	HOLDFAST_BIN="$$PWD/bin/holdfast" $(GO) test ./jepsen -run '^$$' -bench AlarmCost -benchtime 1x

## bench-schedules: compare the cost of firing and of idling with 100,000 and a million schedules (flags of go test in ARGS)
bench-schedules: build
	HOLDFAST_BIN="$$PWD/bin/holdfast" $(GO) test ./jepsen -timeout 0 -run '^$$' -bench ScheduleCost -benchtime 1x $(ARGS)

## bench-regions: compare two regions behind HAProxy with one, on simulated machines (needs writable cgroups)
bench-regions: build
	HOLDFAST_BIN="$$PWD/bin/holdfast" $(GO) test ./jepsen/manual -run '^$$' -bench Regions -benchtime 1x

## bench-standby: measure what a standby at a round trip of 80 ms adds to send latency, its lag, and the time of a failover
bench-standby: build
	HOLDFAST_BIN="$$PWD/bin/holdfast" $(GO) test ./jepsen -run '^$$' -bench StandbyCost -benchtime 1x

## bench-backlog: send BACKLOG messages (default 10 million), restart, and receive them
BACKLOG ?= 10000000
bench-backlog: build
	bin/holdfast bench --backlog $(BACKLOG) --json bench-backlog.json

## bench-scale: measure the cost of ten times the usual load; SCALE (default all): busy,queues,connections,backlog,groups,body
SCALE ?= all
bench-scale: build
	bin/holdfast bench --scale '$(SCALE)' --duration 10s --json bench-scale.json $(ARGS)

.PHONY: bench bench-bars bench-peers bench-cluster bench-mapping bench-alarms bench-schedules bench-regions bench-standby bench-backlog bench-scale
