# Number of nodes: 1, 3 or 5. Change it with `helm upgrade`, never with `kubectl scale`.
replicas: 3
# `NAME=HOST:PORT` of a member at another site. The pods then wait to be added to its cluster as standbys.
standbyOf: ""
# Stop the standby, and run `holdfast recover --supersede` on its volume.
failover: false

image:
  # The repository to which you pushed the image.
  repository: holdfast
  # If empty, the chart's version.
  tag: ""
  # The containers' `imagePullPolicy`.
  pullPolicy: IfNotPresent
  # The pods' `imagePullSecrets`.
  pullSecrets: []

# Memory request and limit of each node, in `Mi` or `Gi`. The broker's state may use 45% of it.
memory: 2Gi

resources:
  # Requests other than memory. There is no CPU limit, because a throttled leader misses heartbeats.
  requests:
    cpu: 500m

storage:
  # Size of each volume, at least `5Gi`. The node keeps 1 GiB free as its disk reserve.
  size: 20Gi
  # A storage class of block storage that honors fsync. If empty, the default class.
  className: ""
  # Use `ReadWriteOnce` for volumes without a CSI driver.
  accessMode: ReadWriteOncePod

# Name of a Secret that holds the root key in `id` and `secret`.
rootKeySecret: ""
# Name of a Secret that holds the master keys in `keys`. If empty, users' secret keys are stored unencrypted.
masterKeySecret: ""
# Encrypt new volumes and their backups with the master keys. A node does not start on an existing unencrypted volume.
encrypt: false
# For evaluation only: needs no root key and no certificates, and disables authentication.
insecure: false

peerTLS:
  # Name of a Secret with `ca.crt`, `tls.crt` and `tls.key` for mTLS between nodes. The certificate must name all pods.
  secretName: ""
  # Let cert-manager issue that certificate instead, from a CA that only this release uses.
  certManager: false

apiTLS:
  # Name of a Secret with `tls.crt` and `tls.key`. It enables HTTPS on the API port.
  secretName: ""

adminTLS:
  # Name of a Secret with `ca.crt`, `tls.crt` and `tls.key`. It enables HTTPS on the admin port. The certificate must name all pods' DNS names.
  secretName: ""

# Queues, topics and other resources to create: a resources file as nested values, or its text from `--set-file`.
declaredResources: null
# Flags of `holdfast serve`, as in `holdfast.yaml`, except those that the chart sets.
config: {}
# Additional pod volumes, for files and directories that `config` refers to.
extraVolumes: []
# The mounts of those volumes.
extraVolumeMounts: []

# Schedule each node on a different machine. Disable it for evaluation only.
antiAffinity: true
# The pods' `nodeSelector`.
nodeSelector: {}
# The pods' `tolerations`.
tolerations: []

ingress:
  # If set, creates an Ingress for the API port with this host name.
  host: ""
  # If empty, the default Ingress class.
  className: ""
  # Name of a Secret with the host's certificate.
  tlsSecretName: ""
  # Annotations of the Ingress. It must accept request bodies of 7 MiB and wait 30 s for a response.
  annotations: {}

podMonitor:
  # Creates a PodMonitor for the Prometheus Operator.
  enabled: false
  # Name of a Secret that holds a token of scope `metrics` in `token`.
  tokenSecret: ""
  # Labels by which your Prometheus selects the PodMonitor and the PrometheusRule.
  labels: {}

# Text of an alert rule file, which creates a PrometheusRule: `--set-file rules=prometheus/rules.yaml`.
rules: ""
