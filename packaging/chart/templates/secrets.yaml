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

{{- define "tocsin.configChecksum" -}}
{{- $keepChecks := ternary (toJson .Values.sharding.keepChecks) "" (gt (int .Values.shards) 0) -}}
{{ print (include "tocsin.configData" .) $keepChecks | sha256sum }}
{{- end }}

{{- /*
The Secret with `config`. With shards it has another name, so that a running pod never reloads a file that is
meant for other flags: a pod without --sharding-config would evaluate all checks of the shared file.
*/}}
{{- define "tocsin.configSecret" -}}
{{ include "tocsin.fullname" . }}-{{ if .Values.shards }}shared{{ else }}config{{ end }}
{{- end }}

{{- if not (or $existing.secret $existing.configMap) }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- $suffix := include "tocsin.configSecret" . | trimPrefix (include "tocsin.fullname" .) }}
  {{- include "tocsin.metadata" (list . $suffix dict) | nindent 2 }}
data:
  {{- include "tocsin.configData" . | nindent 2 }}
{{- end }}

{{- define "tocsin.shardingSecret" }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "tocsin.metadata" (list . "-sharding" dict) | nindent 2 }}
data:
  sharding.yml: {{ include "tocsin.file" .Shard.file | b64enc | quote }}
{{- end }}

{{- if .Values.shards }}
---
{{- include "tocsin.eachCluster" (list . "tocsin.shardingSecret") }}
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
  {{- range until (add .Values.shards .Values.sharding.standby | int) }}
  {{- $shard := printf "shard-%02d" . }}
  {{- $secret := dig "data" $shard "" $stored }}
  {{- /* A shard of chart 0.2 runs with the secret of the notifying cluster. With another one, its new pods could not join. */}}
  {{- if and (not $secret) (lookup "v1" "Service" $.Release.Namespace (printf "%s-%s" (include "tocsin.prefix" $) $shard)) }}
  {{- $secret = dig "data" "secret" "" $stored }}
  {{- end }}
  {{ $shard }}: {{ $secret | default (randAlphaNum 64 | b64enc) | quote }}
  {{- end }}
{{- end }}
