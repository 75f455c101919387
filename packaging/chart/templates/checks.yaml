{{- /* Checks for which values.schema.json cannot give a helpful message. */}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,47}$" (include "holdfast.name" .)) }}
{{- fail (printf "choose another release name: %s must begin with a letter, contain no dots and have at most 48 characters" (include "holdfast.name" .)) }}
{{- end }}
{{- if not (or .Values.insecure .Values.rootKeySecret) }}
{{- fail "authentication needs a root key: set rootKeySecret, or insecure=true for evaluation (docs/containers.md)" }}
{{- end }}
{{- if not (or .Values.insecure (include "holdfast.peerSecret" .)) }}
{{- fail "the nodes need a certificate for mTLS: set peerTLS.secretName or peerTLS.certManager=true (docs/containers.md)" }}
{{- end }}
{{- if and .Values.peerTLS.secretName .Values.peerTLS.certManager }}
{{- fail "set only one of peerTLS.secretName and peerTLS.certManager" }}
{{- end }}
{{- if and .Values.standbyOf .Values.peerTLS.certManager }}
{{- fail "a standby needs a certificate from the primary site's CA, and peerTLS.certManager creates another CA: set peerTLS.secretName instead" }}
{{- end }}
{{- if regexMatch (printf "^%s-[0-9]+=" (include "holdfast.name" .)) (.Values.standbyOf | default "") }}
{{- fail "the pods of both sites would have the same names: choose another release name for the standby" }}
{{- end }}
{{- if and .Values.standbyOf (or .Values.declaredResources (hasKey .Values.config "resources")) }}
{{- fail "a standby would apply its own declaredResources to the live cluster at each start: set declaredResources=null until it has taken over" }}
{{- end }}
{{- if and .Values.failover (not (and .Values.standbyOf (eq (int .Values.replicas) 1))) }}
{{- fail "failover applies only to a release with standbyOf and replicas=1: set that, and afterward delete the volume claims of the other pods; after a failover, set failover=false (docs/containers.md)" }}
{{- end }}
{{- if and .Values.encrypt (not .Values.masterKeySecret) }}
{{- fail "encrypt needs a master key: set masterKeySecret (docs/containers.md)" }}
{{- end }}
{{- if and .Values.podMonitor.enabled (not (or .Values.insecure .Values.podMonitor.tokenSecret)) }}
{{- fail "Prometheus needs a token: set podMonitor.tokenSecret (docs/containers.md)" }}
{{- end }}
{{- range $flag, $_ := .Values.config }}
{{- if regexMatch "^(node|data|listen|admin|cluster|founder|memory|ephemeral|encrypt|(peer|insecure|root|master|tls|admin-tls)(-.*)?)$" $flag }}
{{- fail (printf "config.%s is set by the chart: remove it, and use the chart's own values instead" $flag) }}
{{- end }}
{{- end }}
{{- if and .Values.declaredResources (hasKey .Values.config "resources") }}
{{- fail "set only one of declaredResources and config.resources" }}
{{- end }}
