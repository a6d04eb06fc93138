{{- include "tocsin.eachCluster" (list . "tocsin.rules") }}

{{- define "tocsin.rules" }}
{{- if .Values.prometheusRule.enabled }}
{{- $job := printf "job=%q" (include "tocsin.job" .) }}
{{- $file := .Files.Get "rules.yml" | replace `job="tocsin"` $job | fromYaml }}
{{- $disabled := .Values.prometheusRule.disabled }}
{{- $unknown := $disabled }}
{{- if .Shard.name }}
{{- /* The rules of the notifying cluster have these for the whole release. */}}
{{- $disabled = concat $disabled (list "TocsinWatchdog" "PrometheusCannotReachTocsin" "TocsinCheckMatchesNothing") }}
{{- end }}
{{- range $group := $file.groups }}
{{- $kept := list }}
{{- range $group.rules }}
{{- if and $.Values.shards (eq .alert "TocsinCheckMatchesNothing") }}
{{- /* A check with few series matches nothing on most shards. */}}
{{- $jobs := printf "%s|%s/%s-shard-[0-9]+" (include "tocsin.job" $) $.Release.Namespace (include "tocsin.prefix" $) }}
{{- $_ := set . "expr" (printf "min by (check) (max by (job, check) (tocsin_check_unmatched{job=~%q})) == 1" $jobs) }}
{{- end }}
{{- if not (has .alert $disabled) }}{{ $kept = append $kept . }}{{ end }}
{{- $unknown = without $unknown .alert }}
{{- end }}
{{- $_ := set $group "rules" $kept }}
{{- end }}
{{- with $unknown }}
{{- fail (printf "prometheusRule.disabled: rules.yml of the chart has no alert %s" (join ", " .)) }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "tocsin.metadata" (list . "" .Values.prometheusRule.additionalLabels) | nindent 2 }}
spec:
  {{- toYaml $file | nindent 2 }}
{{- end }}
{{- end }}
