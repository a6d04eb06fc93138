{{- if .Values.shards }}
{{- $prefix := include "tocsin.prefix" . }}
{{- $values := deepCopy (omit .Values "config") }}
{{- $_ := set $values "nameOverride" (printf "%s-relay" (include "tocsin.name" . | trunc 54)) }}
{{- $_ = set $values "fullnameOverride" (printf "%s-relay" $prefix) }}
{{- $relay := dict "Chart" .Chart "Release" .Release "Capabilities" .Capabilities "Values" $values }}
{{- $routes := include "tocsin.relayConfig" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "tocsin.metadata" (list $relay "" dict) | nindent 2 }}
data:
  relay.conf: |
    {{- $routes | nindent 4 }}
---
{{- include "tocsin.service" (list $relay (include "tocsin.carbonPorts" . | fromJsonArray)) }}
---
# The carbon port of the notifying cluster, to which the relay copies the series of the checks that are not sharded.
apiVersion: v1
kind: Service
metadata:
  {{- include "tocsin.metadata" (list . "-copies" dict) | nindent 2 }}
spec:
  selector:
    {{- include "tocsin.selectorLabels" . | nindent 4 }}
  ports:
    - {name: carbon, port: 2003, targetPort: 2003, protocol: TCP}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "tocsin.metadata" (list $relay "" dict) | nindent 2 }}
spec:
  replicas: {{ .Values.relay.replicaCount }}
  selector:
    matchLabels:
      {{- include "tocsin.selectorLabels" $relay | nindent 6 }}
  template:
    metadata:
      labels:
        {{- merge (include "tocsin.labels" $relay | fromYaml) (.Values.podLabels | default dict) | toYaml | nindent 8 }}
      annotations:
        # The relay does not watch its files.
        checksum/config: {{ print $routes (include "tocsin.configChecksum" .) | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "tocsin.serviceAccount" . | quote }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- include "tocsin.podSettings" $relay }}
      initContainers:
        # Tocsin decides which checks stay on the notifying cluster, and writes the rules that copy their series.
        - name: rules
          image: {{ include "tocsin.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [tocsin, check, shards]
          args:
            - /etc/tocsin/config/tocsin.yml
            - --sharding-config=/etc/tocsin/sharding/sharding.yml
            - --relay-rules=/etc/relay-rules/copies.conf
          {{- with .Values.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- with .Values.securityContext }}
          securityContext:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - {name: shared-config, mountPath: /etc/tocsin/config, readOnly: true}
            - {name: sharding-config, mountPath: /etc/tocsin/sharding, readOnly: true}
            - {name: rules, mountPath: /etc/relay-rules}
      containers:
        - name: relay
          image: {{ include "tocsin.relayImage" . | quote }}
          imagePullPolicy: {{ .Values.relay.image.pullPolicy }}
          command: [carbon-c-relay]
          args:
            - -f
            - /etc/relay/relay.conf
            # Logs dropped lines, and adds no series of its own.
            - -s
            # The default is a thread for each core of the node.
            - -w2
            - -B1024
            # With the default of 600 ms, the relay closes the connection to a busy shard in the middle of a line.
            - -T5000
            - -q{{ int .Values.relay.queueSize }}
            # The relay replaces other characters of a name with "_".
            - -c
            - {{ quote "-_:#!\"$%&'()*+,/<=>?@[\\]^`{|}~" }}
            {{- range .Values.relay.extraArgs }}
            - {{ quote . }}
            {{- end }}
          ports:
            - {name: carbon, containerPort: 2003, protocol: TCP}
            - {name: carbon-udp, containerPort: 2003, protocol: UDP}
          readinessProbe: {tcpSocket: {port: carbon}, periodSeconds: 5}
          livenessProbe: {tcpSocket: {port: carbon}, failureThreshold: 10}
          {{- with .Values.relay.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- with .Values.securityContext }}
          securityContext:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - {name: config, mountPath: /etc/relay, readOnly: true}
            - {name: rules, mountPath: /etc/relay-rules, readOnly: true}
      volumes:
        - name: shared-config
          secret:
            secretName: {{ include "tocsin.configSecret" . }}
            defaultMode: 288
        - name: sharding-config
          secret:
            secretName: {{ include "tocsin.fullname" . }}-sharding
            defaultMode: 288
        - name: rules
          emptyDir: {}
        - name: config
          configMap:
            name: {{ include "tocsin.fullname" $relay | quote }}
---
{{- include "tocsin.budget" $relay }}
{{- end }}

{{/* Each shard is its service, which has the ready members: any of them passes a line on. */}}
{{- define "tocsin.relayConfig" -}}
{{- $host := .Values.listenAddress | replace "$(POD_IP)" "0.0.0.0" }}
{{- if contains ":" $host }}{{ $host = printf "[%s]" $host }}{{ end }}
{{- $domain := printf "%s.svc:%d" .Release.Namespace (int .Values.carbon.port) -}}
listen type linemode {{ $host }}:2003 proto tcp {{ $host }}:2003 proto udp;
cluster shards jump_fnv1a_ch
{{- range include "tocsin.shardNames" . | splitList "," }}
  {{ include "tocsin.prefix" $ }}-{{ . }}.{{ $domain }}={{ . }}
{{- end }}
  ;
cluster notifier forward {{ include "tocsin.fullname" . }}-copies.{{ .Release.Namespace }}.svc:2003;
include /etc/relay-rules/copies.conf;
match * send to shards stop;
{{- end }}
