{{- include "tocsin.eachCluster" (list . "tocsin.monitor") }}

{{- define "tocsin.monitor" }}
{{- $monitor := .Values.serviceMonitor }}
{{- if $monitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "tocsin.metadata" (list . "" $monitor.additionalLabels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "tocsin.selectorLabels" . | nindent 6 }}
      app.kubernetes.io/component: members
  endpoints:
    - port: http
      path: {{ .Values.routePrefix }}/metrics
      scheme: {{ include "tocsin.scheme" . }}
      {{- range $key := list "interval" "scrapeTimeout" "tlsConfig" "basicAuth" "authorization" "metricRelabelings" }}
      {{- with get $monitor $key }}
      {{- dict $key . | toYaml | nindent 6 }}
      {{- end }}
      {{- end }}
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ include "tocsin.job" . | quote }}}
        {{- with $monitor.relabelings }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- end }}
{{- end }}
