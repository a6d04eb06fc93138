{{- if .Values.prometheusRule.enabled }}
{{- $job := printf "job=%q" (include "tocsin.job" .) }}
{{- $file := .Files.Get "rules.yml" | replace `job="tocsin"` $job | fromYaml }}
{{- $disabled := .Values.prometheusRule.disabled }}
{{- $unknown := $disabled }}
{{- range $group := $file.groups }}
{{- $kept := list }}
{{- range $group.rules }}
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
