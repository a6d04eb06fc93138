{{- include "tocsin.eachCluster" (list . "tocsin.budget") }}

{{- define "tocsin.budget" }}
{{- if .Values.podDisruptionBudget.enabled }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "tocsin.metadata" (list . "" dict) | nindent 2 }}
spec:
  maxUnavailable: {{ .Values.podDisruptionBudget.maxUnavailable }}
  selector:
    matchLabels:
      {{- include "tocsin.selectorLabels" . | nindent 6 }}
{{- end }}
{{- end }}
