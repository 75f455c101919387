# Holdfast node configuration. Keys are the flag names of `holdfast serve`; see
# `man holdfast.yaml`. The docs/ pages are in /usr/share/doc/holdfast, or next to this
# file in the archive. To validate the file:
#   holdfast serve --config /etc/holdfast/holdfast.yaml --print-config

data: /var/lib/holdfast
listen: 127.0.0.1:4566
admin: 127.0.0.1:4567

# Authentication. Listening on a non-loopback address requires a root key.
# See docs/security.md.
#root-access-key: ID
#root-secret-key-file: /etc/holdfast/root.secret

# Encryption at rest. Set these before the first start. If you lose the key, you lose
# the data. See docs/encryption.md.
#master-key-file: /etc/holdfast/master.key
#encrypt: true

# TLS for the AWS APIs. See docs/encryption.md.
#tls-cert: /etc/holdfast/api.crt
#tls-key: /etc/holdfast/api.key

# TLS for the admin port. See docs/encryption.md.
#admin-tls-cert: /etc/holdfast/admin.crt
#admin-tls-key: /etc/holdfast/admin.key

# Clustering and mTLS between nodes. Set these before the first start.
# See docs/cluster.md.
#node: n1
#cluster: [n1=10.0.0.1:4568, n2=10.0.0.2:4568, n3=10.0.0.3:4568]
#peer-ca: /etc/holdfast/ca.pem
#peer-cert: /etc/holdfast/n1.pem
#peer-key: /etc/holdfast/n1-key.pem

# Scheduled backups. See docs/backup.md. The systemd service needs write access
# to the directory; see docs/install.md.
#backup-every: 1h
#backup-dir: /srv/holdfast
