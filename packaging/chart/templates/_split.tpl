{{/*
Splits `config` for shards, as JSON: `notifier` is the file of the notifying cluster, `shard` what
all shards have in common, and `copies` the expressions of the series that the notifying cluster needs.
*/}}
{{- define "tocsin.split" -}}
{{- $config := include "tocsin.file" (.Values.config | default (include "tocsin.quiet" .)) | fromYaml -}}
{{- include "tocsin.refuseSplit" (list . $config) -}}
{{- $polled := include "tocsin.polledSeries" $config | fromJsonArray -}}
{{- $unknown := .Values.sharding.keepChecks -}}
{{- $kept := list }}{{ $sharded := list }}{{ $copies := list }}{{ $routes := list -}}
{{- range $check := $config.checks -}}
  {{- if not (and (kindIs "map" $check) $check.name $check.series) -}}
    {{- fail "config: a check lacks name or series. Run `tocsin check config` on the file" -}}
  {{- end -}}
  {{- $unknown = without $unknown $check.name -}}
  {{- $isKept := has $check.name $.Values.sharding.keepChecks -}}
  {{- $patterns := list $check.series -}}
  {{- if kindIs "map" $check.series -}}
    {{- /* The relay hashes the path of a name, so an instance must have only one. */ -}}
    {{- $patterns = values $check.series | sortAlpha -}}
    {{- $paths := list }}{{ range $patterns }}{{ $paths = append $paths (splitList ";" . | first) | uniq }}{{ end -}}
    {{- if or (gt (len $paths) 1) (regexMatch "[*?[{]" (first $paths)) }}{{ $isKept = true }}{{ end -}}
  {{- end -}}
  {{- $expressions := list -}}
  {{- range $patterns -}}
    {{- $expression := include "tocsin.expression" . -}}
    {{- $expressions = append $expressions $expression -}}
    {{- range $polled }}{{ if regexMatch $expression . }}{{ $isKept = true }}{{ end }}{{ end -}}
  {{- end -}}
  {{- range $config.monitors -}}
    {{- $prefix := (.graphite | default dict).series_prefix -}}
    {{- range $patterns }}{{ if and $prefix (hasPrefix ($prefix | default "") .) }}{{ $isKept = true }}{{ end }}{{ end -}}
  {{- end -}}
  {{- if $isKept -}}
    {{- $kept = append $kept $check -}}
    {{- $copies = concat $copies $expressions -}}
  {{- else -}}
    {{- $sharded = append $sharded (omit $check "routes") -}}
    {{- $matchers := include "tocsin.matchersOf" $check | fromJsonArray -}}
    {{- if $check.routes }}{{ $matchers = concat $matchers (include "tocsin.absentLabels" (list $check $config.checks) | fromJsonArray) }}{{ end -}}
    {{- range $check.routes -}}
      {{- $routes = append $routes (set (deepCopy .) "matchers" (concat $matchers (.matchers | default list))) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- with $unknown }}{{ fail (printf "sharding.keepChecks: config has no check %s" (join ", " .)) }}{{ end -}}

{{- $notifier := omit $config "checks" -}}
{{- with $kept }}{{ $_ := set $notifier "checks" . }}{{ end -}}
{{- with $routes }}{{ $_ := set $notifier.route "routes" (concat . ($notifier.route.routes | default list)) }}{{ end -}}
{{- $shard := pick $config "max_series" "series_expiry" "max_alerts" -}}
{{- with $sharded }}{{ $_ := set $shard "checks" . }}{{ end -}}
{{- dict "notifier" $notifier "shard" $shard "copies" (uniq $copies) | toJson -}}
{{- end }}

{{/* Takes the root context and the parsed configuration. */}}
{{- define "tocsin.refuseSplit" -}}
{{- $values := (index . 0).Values -}}
{{- $config := index . 1 -}}
{{- if or $values.existingConfig.secret $values.existingConfig.configMap -}}
  {{- fail "shards: the chart cannot split existingConfig into checks and routes. Give the file as config, with its passwords in *_file keys and extraSecretMounts" -}}
{{- end -}}
{{- with $config.Error }}{{ fail (printf "config: %s. Run `tocsin check config` on the file" .) }}{{ end -}}
{{- if not (kindIs "map" $config.route) }}{{ fail "config has no route. Run `tocsin check config` on the file" }}{{ end -}}
{{- if $config.shard }}{{ fail "shards: remove the key shard from config; the chart sets it for each shard" }}{{ end -}}
{{- if not $values.carbon.enabled }}{{ fail "shards: they get their series as Graphite lines. Set carbon.enabled" }}{{ end -}}
{{- if $values.pickle.enabled -}}
  {{- fail "shards: carbon-c-relay does not take pickle. Unset pickle.enabled, and set DESTINATION_PROTOCOL = line in carbon-relay" -}}
{{- end -}}
{{- $hosted := $config.hosted_graphite | default dict -}}
{{- if or $hosted.metric_prefix $hosted.metric_prefix_file -}}
  {{- fail "shards: the relay would hash the names with hosted_graphite.metric_prefix. Remove it from config and from the senders" -}}
{{- end -}}
{{- $web := include "tocsin.file" ($values.webConfig | default dict) | fromYaml -}}
{{- if and (or $values.existingWebConfig.secret $web.tls_server_config $web.basic_auth_users $web.tokens) (not $values.sharding.httpConfig) -}}
  {{- fail "shards: they must pass the web configuration to forward alerts. Set sharding.httpConfig, with tls_config for TLS and a credential that has the scope push" -}}
{{- end -}}
{{- range $config.monitors -}}
  {{- if and .graphite (not (.graphite | default dict).series_prefix) (not $values.sharding.keepChecks) -}}
    {{- fail (printf "shards: the monitor %s polls on the notifying cluster, and the chart cannot know its series. Name the checks on them in sharding.keepChecks" .name) -}}
  {{- end -}}
{{- end -}}
{{- end }}

{{/* The series that the monitors and heartbeats of a configuration produce, without tags, as JSON. */}}
{{- define "tocsin.polledSeries" -}}
{{- $series := list -}}
{{- range $monitor := .monitors -}}
  {{- if hasKey $monitor "host" -}}
    {{- $series = concat $series (splitList " " "host.load1 host.uptime_seconds host.cpu.used_percent host.memory.used_percent host.disk.used_percent demo.wave") -}}
  {{- else -}}
    {{- range list "up" "status" "latency_ms" "cert_days" }}{{ $series = append $series (printf "%v.%s" $monitor.name .) }}{{ end -}}
  {{- end -}}
{{- end -}}
{{- range .heartbeats }}{{ $series = append $series (printf "%v.duration_ms" .name) }}{{ end -}}
{{- toJson $series -}}
{{- end }}

{{/*
A regular expression for at least the series of a pattern, whatever their tags. A part with a range
or with unusual characters matches any text, so that nothing needs the relay's quoting.
*/}}
{{- define "tocsin.expression" -}}
{{- $parts := list -}}
{{- range toString . | splitList ";" | first | splitList "." | compact -}}
  {{- if regexMatch `^([\w:*?-]|\{[\w:*?-]+(,[\w:*?-]+)*\})+$` . -}}
    {{- $parts = append $parts (. | replace "*" "[^.]*" | replace "?" "[^.]" | replace "{" "(" | replace "}" ")" | replace "," "|") -}}
  {{- else -}}
    {{- $parts = append $parts "[^.]+" -}}
  {{- end -}}
{{- end -}}
^{{ join "[.]" $parts }}$
{{- end }}

{{/* The thresholds of a check by level, as JSON; empty without levels. */}}
{{- define "tocsin.levelsOf" -}}
{{- $threshold := or .above .below .outside -}}
{{- ternary $threshold dict (kindIs "map" $threshold) | toJson -}}
{{- end }}

{{/* Matchers for the alerts of a check, which the notifying cluster knows only by their labels. */}}
{{- define "tocsin.matchersOf" -}}
{{- $matchers := list (printf "alertname=%q" (toString .name)) -}}
{{- range $name, $value := .labels }}{{ $matchers = append $matchers (printf "%s=%q" $name (toString $value)) }}{{ end -}}
{{- with .severity }}{{ $matchers = append $matchers (printf "severity=%q" (toString .)) }}{{ end -}}
{{- with include "tocsin.levelsOf" . | fromJson -}}
  {{- $levels := list }}{{ range keys . | sortAlpha }}{{ $levels = append $levels (regexQuoteMeta .) }}{{ end -}}
  {{- $matchers = append $matchers (printf "severity=~%q" (join "|" $levels)) -}}
{{- end -}}
{{- toJson $matchers -}}
{{- end }}

{{/* Takes a check and all checks. Matchers that exclude the others of its name, by labels that only they have. */}}
{{- define "tocsin.absentLabels" -}}
{{- $check := index . 0 -}}
{{- $own := include "tocsin.labelNames" $check | fromJsonArray -}}
{{- $matchers := list -}}
{{- range index . 1 }}{{ if eq (toString .name) (toString $check.name) -}}
  {{- range include "tocsin.labelNames" . | fromJsonArray -}}
    {{- if not (has . $own) }}{{ $matchers = append $matchers (printf `%s=""` .) }}{{ end -}}
  {{- end -}}
{{- end }}{{ end -}}
{{- uniq $matchers | toJson -}}
{{- end }}

{{- define "tocsin.labelNames" -}}
{{- $names := keys (.labels | default dict) | sortAlpha -}}
{{- if or .severity (include "tocsin.levelsOf" . | fromJson) }}{{ $names = append $names "severity" }}{{ end -}}
{{- concat $names (include "tocsin.instanceLabels" . | fromJsonArray) | toJson -}}
{{- end }}

{{/* The labels in which the instances of a check differ. */}}
{{- define "tocsin.instanceLabels" -}}
{{- $names := list "series" -}}
{{- if kindIs "map" .series -}}
  {{- $names = list }}{{ range regexFindAll `<\w+>` (values .series | sortAlpha | join " ") -1 }}{{ $names = append $names (trimAll "<>" .) }}{{ end -}}
{{- end -}}
{{- uniq $names | toJson -}}
{{- end }}
