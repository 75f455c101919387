apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "holdfast.metadata" (list . "-config") | nindent 2 }}
data:
  holdfast.yaml: |
    {{- toYaml (merge (omit .Values.config "admin-host") (dict "log-format" "json")) | nindent 4 }}
  {{- with .Values.declaredResources }}
  resources.yaml: {{ kindIs "string" . | ternary . (toYaml .) | toJson }}
  {{- end }}
