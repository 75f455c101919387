{{- if .Values.failover }}
# Forces a new cluster on the standby's volume. The Job cannot open the volume until the node has stopped. It is a
# hook, so that a rollback to this revision does not repeat it.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "holdfast.metadata" (list . (print "-failover-" .Release.Revision)) | nindent 2 }}
  annotations:
    helm.sh/hook: post-upgrade
spec:
  backoffLimit: 6
  ttlSecondsAfterFinished: 86400 # its log has the time of the last write; its pod blocks deleting the volume claim
  template:
    metadata:
      labels:
        {{- include "holdfast.labels" . | nindent 8 }}
        app.kubernetes.io/component: failover
    spec:
      {{- include "holdfast.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: recover
          {{- include "holdfast.container" . | nindent 10 }}
          args: [recover, --supersede, /var/lib/holdfast/data{{ if .Values.masterKeySecret }}, --master-key-file, /etc/holdfast/master-key/keys{{ end }}]
          resources: # recovery loads the node's state
            requests: {memory: {{ .Values.memory }}}
            limits: {memory: {{ .Values.memory }}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/holdfast}
            {{- if .Values.masterKeySecret }}
            - {name: master-key, mountPath: /etc/holdfast/master-key, readOnly: true}
            {{- end }}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: data-{{ include "holdfast.name" . }}-0}
        {{- with .Values.masterKeySecret }}
        - name: master-key
          secret: {secretName: {{ quote . }}, defaultMode: 0440}
        {{- end }}
{{- end }}
