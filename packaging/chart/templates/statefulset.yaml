{{- $name := include "holdfast.name" . }}
{{- $peerSecret := include "holdfast.peerSecret" . }}
{{- $adminSecret := include "holdfast.adminSecret" . }}
{{- $secrets := dict "root-key" .Values.rootKeySecret "master-key" .Values.masterKeySecret "peer-tls" $peerSecret "api-tls" .Values.apiTLS.secretName "admin-tls" $adminSecret }}
{{- $scheme := empty .Values.apiTLS.secretName | ternary "HTTP" "HTTPS" }}
{{- $adminHosts := list (print "$(HOLDFAST_NODE)." (include "holdfast.domain" .)) (get .Values.config "admin-host" | join ",") }}
{{- $mebibytes := mul (regexFind "[0-9]+" .Values.memory) (hasSuffix "Gi" .Values.memory | ternary 1024 1) }}
{{- if lt $mebibytes 256 }}
{{- fail (printf "memory is %s, but it must be at least 256Mi" .Values.memory) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "holdfast.metadata" (list . "") | nindent 2 }}
  annotations:
    holdfast/replicas: {{ quote .Values.replicas }}
spec:
  replicas: {{ if .Values.failover }}0{{ else }}{{ .Values.replicas }}{{ end }}
  serviceName: {{ $name }}-peers
  podManagementPolicy: Parallel # a new cluster bootstraps only when all pods run
  minReadySeconds: 10 # only a pause: older controllers ignore it under Parallel
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels:
      {{- include "holdfast.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "holdfast.selector" . | nindent 8 }}
      annotations:
        checksum/config: {{ toYaml .Values.config | sha256sum | quote }}
        {{- with .Values.declaredResources }}
        checksum/resources: {{ toYaml . | sha256sum | quote }}
        {{- end }}
    spec:
      {{- include "holdfast.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: 30
      affinity:
        podAntiAffinity:
          {{- if .Values.antiAffinity }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{- include "holdfast.selector" . | nindent 18 }}
          {{- end }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    {{- include "holdfast.selector" . | nindent 20 }}
      containers:
        - name: holdfast
          {{- include "holdfast.container" . | nindent 10 }}
          args: [serve{{ if $adminSecret }}, "--admin=0.0.0.0:4567"{{ end }}]
          envFrom:
            - configMapRef: {name: {{ $name }}-members}
          env:
            - name: HOLDFAST_NODE
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - {name: HOLDFAST_CONFIG, value: /etc/holdfast/config/holdfast.yaml}
            - {name: HOLDFAST_DATA, value: /var/lib/holdfast/data} # the volume's top directory belongs to root
            - {name: HOLDFAST_LISTEN, value: "0.0.0.0:4566"}
            {{- if $adminSecret }}
            # The first two are for commands in the pod, which need a name that the certificate has.
            - {name: HOLDFAST_ADMIN, value: "https://$(HOLDFAST_NODE).{{ include "holdfast.domain" . }}:4567"}
            - {name: AWS_CA_BUNDLE, value: /etc/holdfast/admin-tls/ca.crt}
            - {name: HOLDFAST_ADMIN_TLS_CERT, value: /etc/holdfast/admin-tls/tls.crt}
            - {name: HOLDFAST_ADMIN_TLS_KEY, value: /etc/holdfast/admin-tls/tls.key}
            {{- else }}
            - {name: HOLDFAST_ADMIN, value: "0.0.0.0:4567"}
            {{- end }}
            - {name: HOLDFAST_PEER, value: "0.0.0.0:4568"}
            - {name: HOLDFAST_ADMIN_HOST, value: {{ compact $adminHosts | join "," | quote }}}
            - {name: HOLDFAST_MEMORY, value: {{ div (mul $mebibytes 45) 100 }}MiB}
            {{- if .Values.declaredResources }}
            - {name: HOLDFAST_RESOURCES, value: /etc/holdfast/config/resources.yaml}
            {{- end }}
            {{- if .Values.insecure }}
            - {name: HOLDFAST_INSECURE, value: "true"}
            {{- end }}
            {{- if .Values.rootKeySecret }}
            {{- include "holdfast.rootKey" . | nindent 12 }}
            {{- end }}
            {{- if .Values.masterKeySecret }}
            - {name: HOLDFAST_MASTER_KEY_FILE, value: /etc/holdfast/master-key/keys}
            {{- end }}
            {{- if .Values.encrypt }}{{/* Not in the ConfigMap, which pods that still have an unencrypted volume also read. */}}
            - {name: HOLDFAST_ENCRYPT, value: "true"}
            {{- end }}
            {{- if $peerSecret }}
            - {name: HOLDFAST_PEER_CA, value: /etc/holdfast/peer-tls/ca.crt}
            - {name: HOLDFAST_PEER_CERT, value: /etc/holdfast/peer-tls/tls.crt}
            - {name: HOLDFAST_PEER_KEY, value: /etc/holdfast/peer-tls/tls.key}
            {{- else }}
            - {name: HOLDFAST_INSECURE_PEERS, value: "true"}
            {{- end }}
            {{- if .Values.apiTLS.secretName }}
            - {name: HOLDFAST_TLS_CERT, value: /etc/holdfast/api-tls/tls.crt}
            - {name: HOLDFAST_TLS_KEY, value: /etc/holdfast/api-tls/tls.key}
            {{- end }}
          ports:
            - {name: api, containerPort: 4566}
            - {name: admin, containerPort: 4567}
            - {name: peer, containerPort: 4568}
          resources:
            requests: {{ merge (dict "memory" .Values.memory) (.Values.resources.requests | default dict) | toJson }}
            limits: {memory: {{ .Values.memory }}}
          startupProbe: # a node does not respond while it replays its log
            httpGet: {path: /health/live, port: api, scheme: {{ $scheme }}}
            periodSeconds: 2
            failureThreshold: 900
          livenessProbe: # with /health/ready, quorum loss would restart all pods
            httpGet: {path: /health/live, port: api, scheme: {{ $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe: # a new member becomes a voter before the next pod restarts
            httpGet: {path: "/health/ready?voter", port: api, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          lifecycle:
            preStop: # until the Service has stopped routing to the pod
              sleep: {seconds: 5}
          volumeMounts:
            - {name: data, mountPath: /var/lib/holdfast}
            - {name: config, mountPath: /etc/holdfast/config, readOnly: true}
            {{- range $volume, $secret := $secrets }}
            {{- if $secret }}
            - {name: {{ $volume }}, mountPath: /etc/holdfast/{{ $volume }}, readOnly: true}
            {{- end }}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: config
          configMap: {name: {{ $name }}-config}
        {{- range $volume, $secret := $secrets }}
        {{- if $secret }}
        - name: {{ $volume }}
          secret: {secretName: {{ quote $secret }}, defaultMode: 0440}
        {{- end }}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [{{ .Values.storage.accessMode }}]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
