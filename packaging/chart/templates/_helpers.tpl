{{- define "tocsin.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" -}}
{{- end }}

{{/* A StatefulSet with a name of over 52 characters cannot create pods. */}}
{{- define "tocsin.fullname" -}}
{{- $name := include "tocsin.name" . -}}
{{- $full := ternary .Release.Name (printf "%s-%s" .Release.Name $name) (contains $name .Release.Name) -}}
{{- $full = default $full .Values.fullnameOverride | trunc 52 | trimSuffix "-" -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]*$" $full) -}}
{{- fail (printf "%q cannot name a service: set fullnameOverride to a name without dots that begins with a letter" $full) -}}
{{- end -}}
{{- $full -}}
{{- end }}

{{- define "tocsin.selectorLabels" -}}
app.kubernetes.io/name: {{ include "tocsin.name" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "tocsin.labels" -}}
{{ include "tocsin.selectorLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | replace "+" "_" | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}

{{/* Takes the root context, the suffix of the name, and further labels. */}}
{{- define "tocsin.metadata" -}}
{{- $root := index . 0 -}}
name: {{ print (include "tocsin.fullname" $root) (index . 1) | quote }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- merge (include "tocsin.labels" $root | fromYaml) (index . 2 | default dict) | toYaml | nindent 2 }}
{{- end }}

{{- define "tocsin.serviceAccount" -}}
{{- .Values.serviceAccount.name | default (ternary (include "tocsin.fullname" .) "default" .Values.serviceAccount.create) -}}
{{- end }}

{{- define "tocsin.image" -}}
{{- with .Values.image }}{{ .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default $.Chart.AppVersion }}{{ end }}{{ end -}}
{{- end }}

{{/* The name of one cluster among all in Kubernetes. It is the job by which the rules aggregate, and the cluster label. */}}
{{- define "tocsin.job" -}}
{{ .Release.Namespace }}/{{ include "tocsin.fullname" . }}
{{- end }}

{{/* The host names of all pods within the namespace, separated by commas. */}}
{{- define "tocsin.hosts" -}}
{{- $name := include "tocsin.fullname" . -}}
{{- range until (int .Values.replicaCount) -}}
{{ if . }},{{ end }}{{ $name }}-{{ add . $.Values.firstOrdinal }}.{{ $name }}-headless
{{- end -}}
{{- end }}

{{/* A file that the values give as text or as a map. It never passes through `tpl`. */}}
{{- define "tocsin.file" -}}
{{- if kindIs "string" . }}{{ . }}{{ else }}{{ toYaml . }}{{ "\n" }}{{ end -}}
{{- end }}

{{- define "tocsin.scheme" -}}
{{- $web := include "tocsin.file" (.Values.webConfig | default dict) | fromYaml -}}
{{- if or $web.tls_server_config .Values.existingWebConfig.tls }}https{{ else }}http{{ end -}}
{{- end }}

{{- define "tocsin.retention" -}}
{{- $size := .Values.persistence.size -}}
{{- $megabytes := dict "M" 1 "G" 1e3 "T" 1e6 "Mi" 1.048576 "Gi" 1073.741824 "Ti" 1099511.627776 -}}
{{- $share := mulf (regexFind "^[0-9.]+" $size) (get $megabytes (regexFind "[A-Za-z]+$" $size)) 0.75 -}}
{{ .Values.retention.time }},{{ .Values.retention.size | default (printf "%dMB" (int $share)) }}
{{- end }}

{{/* Takes the root context, the values of the probe, and its path. */}}
{{- define "tocsin.probe" -}}
{{- $root := index . 0 -}}
{{- $probe := index . 1 | deepCopy -}}
{{- if not (or $probe.exec $probe.tcpSocket $probe.grpc) -}}
{{- $get := dict "port" "http" "path" (print $root.Values.routePrefix (index . 2)) "scheme" (include "tocsin.scheme" $root | upper) -}}
{{- $probe = merge $probe (dict "httpGet" $get) -}}
{{- end -}}
{{- toYaml $probe -}}
{{- end }}

{{/* The part of a pod's spec that members and relays share, indented for a pod template. */}}
{{- define "tocsin.podSettings" }}
      {{- range $key := list "imagePullSecrets" "priorityClassName" "nodeSelector" "tolerations" "topologySpreadConstraints" }}
      {{- with get $.Values $key }}
      {{- dict $key . | toYaml | nindent 6 }}
      {{- end }}
      {{- end }}
      {{- with .Values.podSecurityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- $affinity := .Values.affinity | default dict | deepCopy }}
      {{- if and .Values.podAntiAffinity (not $affinity.podAntiAffinity) }}
      {{- $selector := dict "matchLabels" (include "tocsin.selectorLabels" . | fromYaml) }}
      {{- $term := dict "topologyKey" .Values.podAntiAffinityTopologyKey "labelSelector" $selector }}
      {{- $hard := dict "requiredDuringSchedulingIgnoredDuringExecution" (list $term) }}
      {{- $soft := dict "preferredDuringSchedulingIgnoredDuringExecution" (list (dict "weight" 100 "podAffinityTerm" $term)) }}
      {{- $_ := set $affinity "podAntiAffinity" (ternary $hard $soft (eq .Values.podAntiAffinity "hard")) }}
      {{- end }}
      {{- with $affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
