# Three nodes on one machine, for evaluation and tests (docs/containers.md). Authentication is disabled
# and peer traffic is not encrypted, so the ports are published on loopback only.
# To declare queues and topics, set HOLDFAST_RESOURCES to the path of a resources file (docs/resources.md).
name: holdfast

x-node: &node
  image: holdfast:latest
  pull_policy: never # it comes from `docker load`
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 1g
  stop_grace_period: 30s
  configs:
    - {source: resources, target: /etc/holdfast/resources.yaml}
  healthcheck:
    test: [CMD, holdfast, status, --ready]
    interval: 5s
    start_period: 5m

x-environment: &environment
  HOLDFAST_CLUSTER: n1=n1:4568,n2=n2:4568,n3=n3:4568
  HOLDFAST_DATA: /var/lib/holdfast
  HOLDFAST_LISTEN: 0.0.0.0:4566
  HOLDFAST_PEER: 0.0.0.0:4568
  HOLDFAST_RESOURCES: /etc/holdfast/resources.yaml
  HOLDFAST_INSECURE: "true"
  HOLDFAST_INSECURE_PEERS: "true"

services:
  n1:
    <<: *node
    environment:
      <<: *environment
      HOLDFAST_NODE: n1
    ports: ["127.0.0.1:4566:4566"]
    volumes: ["n1:/var/lib/holdfast"]
  n2:
    <<: *node
    environment:
      <<: *environment
      HOLDFAST_NODE: n2
    ports: ["127.0.0.1:4576:4566"]
    volumes: ["n2:/var/lib/holdfast"]
  n3:
    <<: *node
    environment:
      <<: *environment
      HOLDFAST_NODE: n3
    ports: ["127.0.0.1:4586:4566"]
    volumes: ["n3:/var/lib/holdfast"]

configs:
  resources:
    file: ${HOLDFAST_RESOURCES:-/dev/null} # an empty file declares nothing

volumes:
  n1:
  n2:
  n3:
