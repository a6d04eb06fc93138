{{/* The two carbon ports of a service, as JSON. The targets are numbers, because a patch by Helm 3 can drop the name of a pod's port. */}}
{{- define "tocsin.carbonPorts" -}}
{{- $tcp := dict "name" "carbon" "port" .Values.carbon.port "targetPort" 2003 "protocol" "TCP" -}}
{{- $udp := dict "name" "carbon-udp" "port" .Values.carbon.port "targetPort" 2003 "protocol" "UDP" -}}
{{- list $tcp $udp | toJson -}}
{{- end }}

{{/* The service of a cluster or of the relay. Takes its context and its ports. */}}
{{- define "tocsin.service" }}
{{- $context := index . 0 }}
{{- $settings := $context.Values.service }}
apiVersion: v1
kind: Service
metadata:
  {{- include "tocsin.metadata" (list $context "" $settings.labels) | nindent 2 }}
  {{- with $settings.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $settings.type }}
  {{- with $settings.loadBalancerSourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    {{- include "tocsin.selectorLabels" $context | nindent 4 }}
  ports:
    {{- index . 1 | toYaml | nindent 4 }}
{{- include "tocsin.replaceService" . }}
{{- end }}

{{/*
Takes the same as "tocsin.service". A patch merges the ports of a service by their number alone, so it cannot add TCP and
UDP with one number (kubernetes/kubernetes#39188). Helm 3 always patches, and so does Helm 4 for a release that Helm 3
installed. If the live service lacks a carbon port, this hook replaces it before the upgrade with a copy that has all ports,
the same cluster IP and the same node ports.
*/}}
{{- define "tocsin.replaceService" }}
{{- $context := index . 0 }}
{{- $ports := index . 1 | deepCopy }}
{{- $name := include "tocsin.fullname" $context }}
{{- $namespace := $context.Release.Namespace }}
{{- $live := lookup "v1" "Service" $namespace $name }}
{{- if and $live $context.Release.IsUpgrade }}
{{- $isPatched := true }}
{{- if not (hasPrefix "v3." $context.Capabilities.HelmVersion.Version) }}
{{- range $live.metadata.managedFields }}{{ if eq .operation "Apply" }}{{ $isPatched = false }}{{ end }}{{ end }}
{{- end }}
{{- $lacksCarbon := false }}
{{- range $port := $ports }}
{{- $isLive := false }}
{{- range $live.spec.ports }}
{{- if and (eq (int .port) (int $port.port)) (eq .protocol $port.protocol) }}{{ $isLive = true }}{{ end }}
{{- if and (eq .name $port.name) .nodePort }}{{ $_ := set $port "nodePort" .nodePort }}{{ end }}
{{- end }}
{{- if and (hasPrefix "carbon" $port.name) (not $isLive) }}{{ $lacksCarbon = true }}{{ end }}
{{- end }}
{{- if and $isPatched $lacksCarbon }}
{{- if or $live.metadata.finalizers (dig "status" "loadBalancer" "ingress" list $live) }}
{{- $patch := dict "spec" (dict "ports" $ports) | toJson }}
{{- fail (printf "Helm cannot add both protocols of the carbon port to the service %s, and a new service could get another external address. Run this command, and upgrade again: kubectl -n %s patch service %s --type=merge -p '%s'" $name $namespace $name $patch) }}
{{- end }}
{{- $hook := dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation" }}
{{- $metadata := pick $live.metadata "name" "namespace" "labels" }}
{{- $_ := set $metadata "annotations" (merge $hook ($live.metadata.annotations | default dict)) }}
---
{{ dict "apiVersion" "v1" "kind" "Service" "metadata" $metadata "spec" (set $live.spec "ports" $ports) | toYaml }}
{{- end }}
{{- end }}
{{- end }}
