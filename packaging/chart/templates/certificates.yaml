{{- if .Values.peerTLS.certManager }}
{{- $name := include "holdfast.name" . }}
# The release has its own CA, because any certificate from that CA can authenticate as a member.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "holdfast.metadata" (list . "-self-signed") | nindent 2 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "holdfast.metadata" (list . "-peer-ca") | nindent 2 }}
spec:
  isCA: true
  commonName: holdfast peers
  duration: 87600h
  privateKey: {algorithm: ECDSA, rotationPolicy: Never} # what it signed outlasts a renewal
  secretName: {{ $name }}-peer-ca
  issuerRef: {name: {{ $name }}-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "holdfast.metadata" (list . "-peer-ca") | nindent 2 }}
spec:
  ca: {secretName: {{ $name }}-peer-ca}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "holdfast.metadata" (list . "-peer-tls") | nindent 2 }}
spec:
  dnsNames: [{{ include "holdfast.pods" (list . (until 5) "NAME") }}]
  usages: [digital signature, server auth, client auth]
  duration: 8760h
  privateKey: {algorithm: ECDSA, rotationPolicy: Always}
  secretName: {{ include "holdfast.peerSecret" . }}
  issuerRef: {name: {{ $name }}-peer-ca}
{{- end }}
