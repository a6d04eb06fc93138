{{- $existing := .Values.existingConfig }}
{{- if gt (list (or .Values.config .Values.templates) $existing.secret $existing.configMap | compact | len) 1 }}
{{- fail "set only one of config (with templates), existingConfig.secret and existingConfig.configMap" }}
{{- end }}
{{- if and .Values.webConfig .Values.existingWebConfig.secret }}
{{- fail "set only one of webConfig and existingWebConfig.secret" }}
{{- end }}

{{- define "tocsin.quiet" -}}
route: {receiver: nobody}
receivers: [{name: nobody}]
{{ end }}

{{- define "tocsin.configData" -}}
tocsin.yml: {{ include "tocsin.file" (.Values.config | default (include "tocsin.quiet" .)) | b64enc | quote }}
{{- range $name, $text := .Values.templates }}
{{ quote $name }}: {{ b64enc $text | quote }}
{{- end }}
{{- end }}

{{- define "tocsin.configSecret" }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "tocsin.metadata" (list . "-config" dict) | nindent 2 }}
data:
  {{- include "tocsin.configData" . | nindent 2 }}
{{- end }}

{{- if or .Values.shards (not (or $existing.secret $existing.configMap)) }}
---
{{- include "tocsin.eachCluster" (list . "tocsin.configSecret") }}
{{- end }}

{{- with .Values.webConfig }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "tocsin.metadata" (list $ "-web" dict) | nindent 2 }}
data:
  web.yml: {{ include "tocsin.file" . | b64enc | quote }}
{{- end }}

{{- if not .Values.clusterSecret.existingSecret }}
{{- $stored := lookup "v1" "Secret" .Release.Namespace (printf "%s-cluster" (include "tocsin.fullname" .)) }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "tocsin.metadata" (list . "-cluster" dict) | nindent 2 }}
data:
  secret: {{ dig "data" "secret" "" $stored | default (randAlphaNum 64 | b64enc) | quote }}
{{- end }}
