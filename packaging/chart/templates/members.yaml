{{- $name := include "holdfast.name" . }}
{{- $replicas := int .Values.replicas }}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- /* Not spec.replicas, which kubectl scale may have changed. Unseen, there may be five. */}}
{{- $before := dig "metadata" "annotations" "holdfast/replicas" "5" $installed | int }}
{{- $shrinks := lt $replicas $before }}
{{- if and $installed $shrinks }}
{{- range (lookup "batch/v1" "Job" .Release.Namespace "").items }}
{{- if and (hasPrefix (print $name "-add-") .metadata.name) (not (dig "status" "conditions" list .)) }}
{{- fail (printf "Job %s may still add a member whose pod this upgrade removes: wait for the Job to finish, or delete it" .metadata.name) }}
{{- end }}
{{- end }}
{{- end }}
# All that depends on the number of replicas stays out of the pod template, so that no node
# restarts while the members change. A single node has a peer port too, and names those to come.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "holdfast.metadata" (list . "-members") | nindent 2 }}
data:
  HOLDFAST_CLUSTER: {{ include "holdfast.pods" (list . (until (int (max $replicas 3))) "NAME=HOST:4568") }}{{ with .Values.standbyOf }},{{ . }}{{ end }}
  {{- if .Values.standbyOf }}{{/* With a bootstrap node at the other site, empty pods never start a cluster of their own. */}}
  HOLDFAST_FOUNDER: {{ splitList "=" .Values.standbyOf | first | quote }}
  {{- else if eq $replicas 1 }}
  HOLDFAST_FOUNDER: {{ $name }}-0
  {{- end }}
{{- if and (gt $replicas 1) (not .Values.standbyOf) }}
{{- $pod := include "holdfast.ensure" (list . (print "--present=" (include "holdfast.pods" (list . (until $replicas) "NAME=HOST:4568")))) }}
---
# Not a hook: with --wait, Helm would run that once the new pods are ready, which only members are.
# A Job cannot be changed or run again, so each revision has its own.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "holdfast.metadata" (list . (print "-add-" (print .Release.Revision $pod | sha256sum | trunc 8))) | nindent 2 }}
spec:
  backoffLimit: 10
  template:
    {{- $pod | nindent 4 }}
{{- end }}
{{- if lt $replicas 5 }}
---
# Members leave before their pods go. An upgrade that takes none away does without, so that it can
# repair a cluster that is down. A rollback uses this text as it is, from whatever number of replicas.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "holdfast.metadata" (list . "-remove") | nindent 2 }}
  annotations:
    helm.sh/hook: pre-rollback{{ if and .Release.IsUpgrade $shrinks (not .Values.failover) }},pre-upgrade{{ end }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 2
  activeDeadlineSeconds: 270 # ends before Helm stops waiting for it
  template:
    {{- include "holdfast.ensure" (list . "--wait=1m" (print "--absent=" (include "holdfast.pods" (list . (untilStep $replicas 5 1) "NAME")))) | nindent 4 }}
{{- end }}
