{{/* The start of the names of shards and relay. It leaves 9 of a StatefulSet's 52 characters for "-shard-NN". */}}
{{- define "tocsin.prefix" -}}
{{- $name := include "tocsin.fullname" . -}}
{{- if gt (len $name) 43 }}{{ trunc 36 $name }}-{{ sha256sum $name | trunc 6 }}{{ else }}{{ $name }}{{ end -}}
{{- end }}

{{/* Separated by commas. The relay sorts its instances as text, so all numbers have two digits. */}}
{{- define "tocsin.shardNames" -}}
{{- range until (int .Values.shards) }}{{ if . }},{{ end }}{{ printf "shard-%02d" . }}{{ end -}}
{{- end }}

{{- define "tocsin.relayImage" -}}
{{- with .Values.relay.image }}{{ .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default "latest" }}{{ end }}{{ end -}}
{{- end }}

{{/*
Takes the root context and the name of a template. Renders it for the notifying cluster, and then for
each shard, in a context that has the values of that cluster.
*/}}
{{- define "tocsin.eachCluster" -}}
{{- $root := index . 0 -}}
{{- $template := index . 1 -}}
{{- $context := dict "Chart" $root.Chart "Release" $root.Release "Files" $root.Files "Values" $root.Values "Shard" dict -}}
{{- if not $root.Values.shards -}}
{{- if $root.Values.sharding.standby }}{{ fail "sharding.standby needs shards of 1 or more" }}{{ end -}}
{{- include $template $context -}}
{{- else -}}
{{- $split := include "tocsin.split" $root | fromJson -}}
{{- $name := include "tocsin.fullname" $root -}}
{{- $sharding := $root.Values.sharding -}}
{{- $base := omit $root.Values "config" -}}

{{- /* Without checks it closes its carbon port, so that a sender that bypasses the relay notices. */ -}}
{{- $notifier := deepCopy $base -}}
{{- $_ := set $notifier "config" $split.notifier -}}
{{- $_ = set $notifier.carbon "enabled" (not (empty $split.copies)) -}}
{{- include $template (set $context "Values" $notifier) -}}

{{- $urls := list -}}
{{- range include "tocsin.hosts" $root | splitList "," | compact | default (list (printf "%s-headless" $name)) -}}
{{- $urls = append $urls (printf "%s://%s.%s.svc:9093%s" (include "tocsin.scheme" $root) . $root.Release.Namespace $root.Values.routePrefix) -}}
{{- end -}}
{{- /* forward_configs takes at most 7. */ -}}
{{- $forward := dict "urls" (chunk 7 $urls | first) -}}
{{- with $sharding.httpConfig }}{{ $_ = set $forward "http_config" . }}{{ end -}}
{{- $receivers := list (dict "name" "notifier" "forward_configs" (list $forward)) -}}
{{- /* The lists of shards and URLs are not in the checksum: a reload applies them without a restart. */ -}}
{{- $checksum := list $split.shard $sharding.httpConfig | toJson | sha256sum -}}
{{- $names := include "tocsin.shardNames" $root | splitList "," -}}
{{- range until (add $root.Values.shards $sharding.standby | int) -}}
{{- $shard := printf "shard-%02d" . -}}
{{- $place := dict "name" $shard "of" $names -}}
{{- if not (has $shard $names) }}{{ $_ = set $place "standby" true }}{{ end -}}
{{- $values := mergeOverwrite (deepCopy $base) (deepCopy $sharding.values) (get $sharding.valuesByShard $shard | default dict | deepCopy) -}}
{{- $own := dict "shard" $place "route" (dict "receiver" "notifier") "receivers" $receivers -}}
{{- $_ = set $values "config" (merge $own $split.shard) -}}
{{- $_ = set $values "templates" dict -}}
{{- /* Another name, because the selectors of the notifying cluster cannot be changed and must not match. */ -}}
{{- $_ = set $values "nameOverride" (printf "%s-%s" (include "tocsin.name" $root | trunc 54) $shard) -}}
{{- $_ = set $values "fullnameOverride" (printf "%s-%s" (include "tocsin.prefix" $root) $shard) -}}
{{- $_ = set $values "service" (dict "type" "ClusterIP" "port" $root.Values.service.port) -}}
{{- $_ = set $values.serviceAccount "name" (include "tocsin.serviceAccount" $root) -}}
{{- if not $values.clusterSecret.existingSecret -}}
{{- $_ = set $values "clusterSecret" (dict "existingSecret" (printf "%s-cluster" $name) "key" "secret") -}}
{{- end -}}
{{- if $values.webConfig -}}
{{- $isTls := eq (include "tocsin.scheme" $root) "https" -}}
{{- $_ = set $values "existingWebConfig" (dict "secret" (printf "%s-web" $name) "key" "web.yml" "tls" $isTls) -}}
{{- $_ = unset $values "webConfig" -}}
{{- end -}}
{{- $_ = set $context "Shard" (dict "name" $shard "checksum" $checksum) }}
---
{{- include $template (set $context "Values" $values) -}}
{{- end -}}
{{- end -}}
{{- end }}
