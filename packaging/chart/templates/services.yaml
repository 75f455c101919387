apiVersion: v1
kind: Service
metadata:
  {{- include "holdfast.metadata" (list . "") | nindent 2 }}
spec:
  selector:
    {{- include "holdfast.selector" . | nindent 4 }}
  ports:
    - {name: api, port: 4566, targetPort: api}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "holdfast.metadata" (list . "-peers") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # nodes must find each other to become ready
  selector:
    {{- include "holdfast.selector" . | nindent 4 }}
  ports:
    - {name: admin, port: 4567, targetPort: admin}
    - {name: peer, port: 4568, targetPort: peer}
