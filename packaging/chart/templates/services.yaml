{{- include "tocsin.eachCluster" (list . "tocsin.services") }}

{{- define "tocsin.services" }}
apiVersion: v1
kind: Service
metadata:
  {{- include "tocsin.metadata" (list . "" .Values.service.labels) | nindent 2 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- with .Values.service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    {{- include "tocsin.selectorLabels" . | nindent 4 }}
  ports:
    - {name: http, port: {{ .Values.service.port }}, targetPort: http, protocol: TCP}
    {{- if .Values.carbon.enabled }}
    - {name: carbon, port: {{ .Values.carbon.port }}, targetPort: carbon, protocol: TCP}
    - {name: carbon-udp, port: {{ .Values.carbon.port }}, targetPort: carbon-udp, protocol: UDP}
    {{- end }}
    {{- if .Values.pickle.enabled }}
    - {name: pickle, port: {{ .Values.pickle.port }}, targetPort: pickle, protocol: TCP}
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "tocsin.metadata" (list . "-headless" (dict "app.kubernetes.io/component" "members")) | nindent 2 }}
spec:
  clusterIP: None
  # No pod is ready before the pods have found each other.
  publishNotReadyAddresses: true
  selector:
    {{- include "tocsin.selectorLabels" . | nindent 4 }}
  ports:
    - {name: http, port: 9093, targetPort: http, protocol: TCP}
    - {name: peer, port: 9094, targetPort: peer, protocol: TCP}
{{- end }}
