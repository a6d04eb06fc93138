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

{{/* Refuses the values that cannot work with shards. Tocsin itself refuses such keys of `config`. */}}
{{- define "tocsin.validateShards" -}}
{{- if or .Values.existingConfig.secret .Values.existingConfig.configMap -}}
  {{- fail "shards: the relay must restart when the checks change, and the chart cannot see a change of existingConfig. Give the file as config, with its passwords in *_file keys and extraSecretMounts" -}}
{{- end -}}
{{- if not .Values.carbon.enabled }}{{ fail "shards: they get their series as Graphite lines. Set carbon.enabled" }}{{ end -}}
{{- if .Values.pickle.enabled -}}
  {{- fail "shards: carbon-c-relay does not take pickle. Unset pickle.enabled, and set DESTINATION_PROTOCOL = line in carbon-relay" -}}
{{- end -}}
{{- $http := .Values.sharding.httpConfig | default dict -}}
{{- if and .Values.accounts (not (or $http.authorization $http.basic_auth $http.bearer_token $http.bearer_token_file)) -}}
  {{- fail "shards: with accounts, they need a token to forward alerts. Set sharding.httpConfig, with a token that has the scope push" -}}
{{- end -}}
{{- $web := include "tocsin.file" (.Values.webConfig | default dict) | fromYaml -}}
{{- if and (or .Values.existingWebConfig.secret $web.tls_server_config $web.basic_auth_users $web.tokens) (not .Values.sharding.httpConfig) -}}
  {{- fail "shards: they must pass the web configuration to forward alerts. Set sharding.httpConfig, with tls_config for TLS and a credential that has the scope push" -}}
{{- end -}}
{{- end }}

{{/*
Takes the root context and the name of a template. Renders it for the notifying cluster, and then for
each shard, in a context that has the values of that cluster. With shards, `Shard.file` is the file of
--sharding-config, and `Shard.name` is the name of a shard.
*/}}
{{- define "tocsin.eachCluster" -}}
{{- $root := index . 0 -}}
{{- $template := index . 1 -}}
{{- $context := dict "Chart" $root.Chart "Release" $root.Release "Files" $root.Files "Capabilities" $root.Capabilities -}}
{{- $_ := set $context "Values" $root.Values -}}
{{- $_ = set $context "ConfigSecret" (include "tocsin.configSecret" $root) -}}
{{- $sharding := $root.Values.sharding -}}
{{- if not $root.Values.shards -}}
{{- if $sharding.standby }}{{ fail "sharding.standby needs shards of 1 or more" }}{{ end -}}
{{- include $template (set $context "Shard" dict) -}}
{{- else -}}
{{- include "tocsin.validateShards" $root -}}
{{- $name := include "tocsin.fullname" $root -}}
{{- $keepChecks := $sharding.keepChecks | default list -}}
{{- include $template (set $context "Shard" (dict "file" (dict "keep_checks" $keepChecks))) -}}

{{- $urls := list -}}
{{- range include "tocsin.hosts" $root | splitList "," | compact | default (list (printf "%s-headless" $name)) -}}
{{- $urls = append $urls (printf "%s://%s.%s.svc:9093%s" (include "tocsin.scheme" $root) . $root.Release.Namespace $root.Values.routePrefix) -}}
{{- end -}}
{{- /* forward_configs takes at most 7. */ -}}
{{- $forward := dict "urls" (chunk 7 $urls | first) -}}
{{- with $sharding.httpConfig }}{{ $_ = set $forward "http_config" . }}{{ end -}}
{{- $receivers := list (dict "name" "notifier" "forward_configs" (list $forward)) -}}
{{- $names := include "tocsin.shardNames" $root | splitList "," -}}
{{- $base := omit $root.Values "config" "templates" -}}
{{- range until (add $root.Values.shards $sharding.standby | int) -}}
{{- $shard := printf "shard-%02d" . -}}
{{- $place := dict "name" $shard "of" $names -}}
{{- if not (has $shard $names) }}{{ $_ = set $place "standby" true }}{{ end -}}
{{- $file := dict "shard" $place "route" (dict "receiver" "notifier") "receivers" $receivers "keep_checks" $keepChecks -}}
{{- $values := mergeOverwrite (deepCopy $base) (deepCopy $sharding.values) (get $sharding.valuesByShard $shard | default dict | deepCopy) -}}
{{- /* Another name, because the selectors of the notifying cluster cannot be changed and must not match. */ -}}
{{- $_ = set $values "nameOverride" (printf "%s-%s" (include "tocsin.name" $root | trunc 54) $shard) -}}
{{- $_ = set $values "fullnameOverride" (printf "%s-%s" (include "tocsin.prefix" $root) $shard) -}}
{{- $_ = set $values "service" (dict "type" "ClusterIP" "port" $root.Values.service.port) -}}
{{- $_ = set $values.serviceAccount "name" (include "tocsin.serviceAccount" $root) -}}
{{- if not $values.clusterSecret.existingSecret -}}
{{- $_ = set $values "clusterSecret" (dict "existingSecret" (printf "%s-cluster" $name) "key" $shard) -}}
{{- end -}}
{{- if $values.webConfig -}}
{{- $isTls := eq (include "tocsin.scheme" $root) "https" -}}
{{- $_ = set $values "existingWebConfig" (dict "secret" (printf "%s-web" $name) "key" "web.yml" "tls" $isTls) -}}
{{- $_ = unset $values "webConfig" -}}
{{- end -}}
{{- $_ = set $context "Shard" (dict "name" $shard "file" $file) }}
---
{{- include $template (set $context "Values" $values) -}}
{{- end -}}
{{- end -}}
{{- end }}
