# Run by `make lint` with golangci-lint v2.15.0 (pinned in the Makefile).
version: "2"
run:
  allow-parallel-runners: true
linters:
  default: none
  enable: # keep sorted
    - bodyclose
    - copyloopvar
    - depguard
    - errcheck
    - errname
    - errorlint
    - forbidigo
    - funlen
    - gochecksumtype
    - godot
    - govet
    - ineffassign
    - misspell
    - modernize
    - nakedret
    - nolintlint
    - revive
    - sloglint
    - staticcheck
    - unconvert
    - unparam
    - unused
    - usetesting
    - wastedassign
  settings:
    depguard: # rules within a layer, and for libraries; internal/testutil/layers checks the layers
      rules:
        state_machines: # sqs, sns and iam are pure, so they import only these
          list-mode: strict
          files: ["**/pure/**.go", "**/sqs/*.go", "**/sns/*.go", "**/iam/*.go", "!$test"]
          allow:
            - bytes
            - cmp
            - container/heap
            - crypto/md5
            - crypto/sha256
            - encoding/base64
            - encoding/binary
            - encoding/hex
            - errors
            - fmt
            - holdfast.internal/internal/pure/arns
            - holdfast.internal/internal/pure/binding
            - holdfast.internal/internal/pure/standby
            - holdfast.internal/internal/pure/jsonscan
            - holdfast.internal/internal/pure/rolespec
            - holdfast.internal/internal/pure/semantics
            - holdfast.internal/internal/pure/share
            - holdfast.internal/internal/pure/sorted
            - holdfast.internal/internal/pure/target
            - holdfast.internal/internal/pure/unicode15
            - holdfast.internal/internal/pure/usage
            - holdfast.internal/pure
            - iter
            - maps
            - math
            - slices
            - sort
            - strconv
            - strings
            - time
            - unicode/utf8
          deny:
            - {pkg: math/rand, desc: identifiers are generated before a command is proposed}
        state_machine_tests: # covers their tests, too
          list-mode: lax
          allow: [holdfast.internal/httpapi/words] # their scripts show errors as clients see them
          files: ["**/pure/**.go", "**/sqs/*.go", "**/sns/*.go", "**/iam/*.go"]
          deny:
            - {pkg: holdfast.internal/raftfsm, desc: the state machines are below raftfsm}
            - {pkg: holdfast.internal/cluster, desc: the state machines are below cluster}
            - {pkg: holdfast.internal/httpapi, desc: the state machines are below httpapi}
            - {pkg: holdfast.internal/wal, desc: the state machines do no I/O}
        trouble: # findings are computed from given facts, without I/O
          list-mode: strict
          files: ["**/trouble/**.go", "!$test"]
          allow: [cmp, crypto/sha256, encoding/json, fmt, iter, maps, slices, strconv, strings, time, unicode/utf16, holdfast.internal]
          deny:
            - {pkg: holdfast.internal/wal, desc: trouble does no I/O}
        raftfsm:
          files: ["**/raftfsm/**.go", "!$test"]
          deny:
            - {pkg: holdfast.internal/cluster, desc: raftfsm is below cluster}
            - {pkg: holdfast.internal/httpapi, desc: raftfsm is below httpapi}
            - {pkg: holdfast.internal/wal, desc: the state machine does not know where its log is stored}
            - {pkg: net$, desc: no I/O below cluster}
            - {pkg: os, desc: no I/O below cluster}
        wal:
          files: ["**/wal/**.go", "!$test"]
          deny:
            - {pkg: holdfast.internal/sqs, desc: the log holds bytes}
            - {pkg: holdfast.internal/sns, desc: the log holds bytes}
            - {pkg: holdfast.internal/raftfsm, desc: the log holds bytes}
            - {pkg: holdfast.internal/cluster, desc: the log holds bytes}
            - {pkg: holdfast.internal/httpapi, desc: the log holds bytes}
        cluster:
          files: ["**/cluster/**.go"]
          deny:
            - {pkg: holdfast.internal/httpapi, desc: cluster does not know the AWS wire formats}
        httpapi:
          files: ["**/httpapi/**.go"]
          deny:
            - {pkg: holdfast.internal/wal, desc: httpapi reaches the disk through cluster}
            - {pkg: github.com/hashicorp/raft, desc: httpapi reaches raft through cluster}
        services:
          files: ["**/internal/services/**.go", "!$test"]
          deny:
            - {pkg: holdfast.internal/wal, desc: services reach the disk through cluster}
            - {pkg: github.com/hashicorp/raft, desc: services reach raft through cluster}
        libraries: # users link whatever these import
          list-mode: strict
          files: ["**/work/*.go", "**/holdfasttest/*.go", "**/sigv4/*.go", "**/internal/lib/**.go", "!**/yamlfile/*.go", "!$test"]
          allow: [$gostd, github.com/aws, holdfast.internal]
        jepsen:
          files: ["**/jepsen/**.go"]
          deny:
            - {pkg: holdfast.internal/sqs, desc: the harness sees HTTP only}
            - {pkg: holdfast.internal/sns, desc: the harness sees HTTP only}
            - {pkg: holdfast.internal/raftfsm, desc: the harness sees HTTP only}
            - {pkg: holdfast.internal/wal, desc: the harness sees HTTP only}
            - {pkg: holdfast.internal/cluster, desc: the harness sees HTTP only}
            - {pkg: holdfast.internal/httpapi, desc: the harness sees HTTP only}
        logging:
          deny:
            - {pkg: log$, desc: use log/slog}
    errorlint:
      errorf: true
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^fmt\.Print(f|ln)?$
          msg: write to the io.Writer that run was given
        - pattern: ^slog\.(Default|SetDefault|Debug|Info|Warn|Error)$
          msg: log through the logger in Config
        - pattern: ^(sns\.(TopicARN|DefaultPolicy|TopicAttributes|SubscriptionAttributes)|iam\.RootARN|policy\.(Root|User))$
          msg: this assumes the partition aws; use the cluster's (Settings.ARNs)
        - pattern: ^time\.(Now|Since|Until)$
          pkg: ^time$
          msg: take the clock from Config.Now
    funlen:
      lines: 70
      statements: -1
      ignore-comments: true
    gochecksumtype:
      default-signifies-exhaustive: false
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - name: exported
        - name: package-comments
        - name: context-as-argument
        - name: error-strings
        - name: indent-error-flow
        - name: receiver-naming
        - name: unused-parameter
        - name: var-naming
    sloglint:
      no-global: all
      static-msg: true
      key-naming-case: snake
  exclusions:
    rules:
      - {linters: [forbidigo], text: TopicARN, source: "TopicARN(:| =) "} # the field of that name
      - {linters: [revive], text: QueueDefault should be of the form} # a comma after the name
      - {linters: [revive], path: ^sqs/, text: "var-naming: .*Ids"} # AWS spells it so
      - {linters: [unparam], path: "^(s[qn]s|iam)/", text: '\)\.apply - result'} # the signature is that of Command
      - {linters: [staticcheck], path: _test\.go, text: 'SA1019: .*raftfsm\.'} # tests of the built-in services also cover the forwarders
      - path: _test\.go
        linters: [bodyclose, errcheck, forbidigo, funlen, gochecksumtype, unparam]
      - path: ^(internal/cli|internal/testutil/testbroker|jepsen|work)/
        text: take the clock from Config.Now
        linters: [forbidigo]
formatters:
  enable: [gofumpt, goimports]
  settings:
    goimports:
      local-prefixes: [holdfast.internal]
