{{- /*
Makes `helm upgrade` fail on an invalid `config` before anything changes. An init container would do that too, but it
would also stop a pod that restarts, although that pod can run with its stored configuration.

An installation needs no check, because a new node exits if its file is invalid.
*/}}
{{- if and .Release.IsUpgrade (not (or .Values.existingConfig.secret .Values.existingConfig.configMap)) }}
{{- include "tocsin.eachCluster" (list . "tocsin.checkConfig") }}
{{- end }}

{{- define "tocsin.checkConfig" }}
{{- /* The notifying cluster reads the whole file, so shards need no check of their own. */}}
{{- if not .Shard.name }}
{{- $name := printf "%s-check" (include "tocsin.fullname" .) }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "tocsin.metadata" (list . "-check" dict) | nindent 2 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
data:
  {{- include "tocsin.configData" . | nindent 2 }}
  {{- with .Shard.file }}
  sharding-config: {{ include "tocsin.file" . | b64enc | quote }}
  {{- end }}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ quote $name }}
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- /* Another name keeps the pod out of the services. The sidecar of a mesh would keep the pod from ending. */}}
    {{- $own := dict "app.kubernetes.io/name" $name "sidecar.istio.io/inject" "false" }}
    {{- merge $own (include "tocsin.labels" . | fromYaml) (.Values.podLabels | default dict) | toYaml | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
    linkerd.io/inject: disabled
spec:
  restartPolicy: Never
  serviceAccountName: {{ include "tocsin.serviceAccount" . | quote }}
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- /* The rules that spread the members are left out, because they may leave no machine for this pod. */}}
  {{- with pick .Values "imagePullSecrets" "priorityClassName" "nodeSelector" "tolerations" }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
  {{- with .Values.podSecurityContext }}
  securityContext:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: check
      image: {{ include "tocsin.image" . | quote }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command: [tocsin, start]
      args:
        - --check-config
        - --config=/etc/tocsin/config/tocsin.yml
        {{- if .Shard.file }}
        - --sharding-config=/etc/tocsin/config/sharding-config
        {{- end }}
        {{- range .Values.extraArgs }}
        - {{ quote . }}
        {{- end }}
      env:
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - name: POD_IP
          valueFrom: {fieldRef: {fieldPath: status.podIP}}
        {{- with .Values.extraEnv }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      resources:
        requests: {cpu: 50m, memory: 128Mi}
        limits: {cpu: 1, memory: 1Gi}
      {{- with .Values.securityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      terminationMessagePolicy: FallbackToLogsOnError
      volumeMounts:
        - {name: config, mountPath: /etc/tocsin/config, readOnly: true}
        {{- range .Values.extraSecretMounts }}
        - {{ merge (omit . "secretName") (dict "readOnly" true) | toJson }}
        {{- end }}
        {{- with .Values.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    - name: config
      secret: {secretName: {{ quote $name }}, defaultMode: 288}
    {{- /* Optional, because the same upgrade may create the Secret. */}}
    {{- range .Values.extraSecretMounts }}
    - name: {{ quote .name }}
      secret: {secretName: {{ quote .secretName }}, defaultMode: 288, optional: true}
    {{- end }}
    {{- with .Values.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
{{- end }}
