{{- $settings := mergeOverwrite (include "graticule.settings" . | fromYaml) .Values.settings }}
{{- range $kind := list "primary" "secondary" "analytics" }}
{{- $pool := get $.Values $kind }}
{{- if $pool.replicas }}
{{- $resources := deepCopy ($pool.resources | default dict) }}
{{- if and $.Values.limitMemory ($resources.requests).memory (not ($resources.limits).memory) }}
{{- $_ := set $resources "limits" (merge (dict "memory" $resources.requests.memory) ($resources.limits | default dict)) }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $.Release.Name }}-{{ $kind }}
  labels: {{- include "graticule.objectLabels" $ | nindent 4 }}
spec:
  serviceName: {{ $.Release.Name }}-servers
  replicas: {{ $pool.replicas }}
  # No server is ready before all primaries have met. Updates still go one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy: { type: RollingUpdate }
  selector: &pool
    matchLabels:
      {{- include "graticule.serverLabels" $ | nindent 6 }}
      graticule/pool: {{ $kind }}
  template:
    metadata:
      labels:
        {{- include "graticule.podLabels" $ | nindent 8 }}
        app.kubernetes.io/component: server
        graticule/pool: {{ $kind }}
        {{- if or (ne $kind "analytics") (not (or $.Values.primary.replicas $.Values.secondary.replicas)) }}
        graticule/endpoint: "true"
        {{- end }}
      annotations: {{ toJson $.Values.podAnnotations }}
    spec:
      {{- include "graticule.pod" $ | nindent 6 }}
        {{- /* Further volumes, which the backup job does not get. */}}
        {{- with ($.Values.archive).identitySecret }}
        - name: identity
          projected: { sources: [{ secret: { name: {{ quote . }}, items: [{ key: identity, path: identity }] } }] }
        {{- end }}
        {{- with ($.Values.archive).existingClaim }}
        - { name: archives, persistentVolumeClaim: { claimName: {{ quote . }} } }
        {{- end }}
        {{- range $.Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
      terminationGracePeriodSeconds: {{ add $.Values.restartWaitSeconds (int $.Values.drainSeconds) 60 }}
      priorityClassName: {{ $.Values.priorityClassName | default "" | quote }}
      nodeSelector: {{ toJson $pool.nodeSelector }}
      tolerations: {{ toJson $pool.tolerations }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ $.Values.zoneSpread }}
          labelSelector: *pool
      affinity:
        {{- range $name, $rules := $pool.affinity }}
        {{ $name }}: {{ toJson $rules }}
        {{- end }}
        {{- if not (hasKey ($pool.affinity | default dict) "podAntiAffinity") }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: { topologyKey: kubernetes.io/hostname, labelSelector: *pool }
        {{- end }}
      containers:
        - name: server
          {{- include "graticule.container" $ | nindent 10 }}
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_ZONE
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
            - name: BOOTSTRAP_PRIMARIES
              valueFrom: { configMapKeyRef: { name: {{ $.Release.Name }}-bootstrap, key: primaries } }
            - name: BOOTSTRAP_SECONDARIES
              valueFrom: { configMapKeyRef: { name: {{ $.Release.Name }}-bootstrap, key: secondaries } }
            - { name: NEO4J_AUTH_FILE, value: /etc/graticule/auth }
            - { name: NEO4J_server_cluster_secret_FILE, value: /etc/graticule/cluster-secret }
            {{- if or $.Values.auth.acceptedSecret $.Values.auth.rotating }}
            - { name: NEO4J_server_cluster_accepted__secret_FILE, value: /etc/graticule/accepted-secret }
            {{- end }}
            {{- if ($.Values.signOn).ldapPasswordSecret }}
            - { name: NEO4J_dbms_security_ldap_authorization_system__password_FILE, value: /etc/graticule/ldap-password }
            {{- end }}
            {{- with $.Values.otlpEndpoint }}
            - { name: OTEL_EXPORTER_OTLP_ENDPOINT, value: {{ quote . }} }
            - { name: OTEL_EXPORTER_OTLP_PROTOCOL, value: http/protobuf }
            - { name: OTEL_SEMCONV_STABILITY_OPT_IN, value: database }
            - { name: OTEL_SERVICE_NAME, value: graticule-{{ $.Values.region }} }
            {{- end }}
          args:
            - server
            - --log-format=json
            - --set=initial.server.mode_constraint={{ if eq $kind "primary" }}PRIMARY{{ else }}SECONDARY{{ end }}
            - --set=initial.server.tags={{ $.Values.region }}{{ if eq $kind "analytics" }},analytics{{ end }}
            {{- range $name, $value := $settings }}
            - {{ printf "--set=%s=%s" $name (include "graticule.text" $value) | quote }}
            {{- end }}
          ports:
            - { name: bolt, containerPort: 7687 }
            - { name: http, containerPort: 7474 }
            - { name: https, containerPort: 7473 }
            - { name: metrics, containerPort: 2004 }
            - { name: cluster, containerPort: 6000, protocol: UDP }
          livenessProbe:
            httpGet: { path: /live, port: http }
            timeoutSeconds: 5
            failureThreshold: 6
          # The disruption budget counts ready pods, so one that lost its volume is not ready before it votes again.
          readinessProbe:
            httpGet: { path: "/ready?votes=true&quorum=true{{ if ne (toString $.Values.service.failOpen) "false" }}&failOpen=true{{ end }}", port: http }
            periodSeconds: 3
            timeoutSeconds: 3
          {{- if eq $kind "primary" }}
          # The controller waits only until the previous pod is ready. This waits until all primaries that share a
          # database with this one, in any region, are up and have caught up.
          lifecycle:
            preStop:
              exec:
                command: [graticule, health, --replicated, --stopping, --wait={{ $.Values.restartWaitSeconds }}s, "localhost:7474"]
          {{- end }}
          resources: {{ toJson $resources }}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: secrets, mountPath: /etc/graticule, readOnly: true }
            {{- if ($.Values.archive).identitySecret }}
            - { name: identity, mountPath: /etc/graticule-identity, readOnly: true }
            {{- end }}
            {{- if ($.Values.archive).existingClaim }}
            - { name: archives, mountPath: /archives }
            {{- end }}
            {{- range $.Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: {{ quote $pool.storage }} } }
        {{- with $.Values.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $.Release.Name }}-{{ $kind }}
  labels: {{- include "graticule.objectLabels" $ | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "graticule.serverLabels" $ | nindent 6 }}
      graticule/pool: {{ $kind }}
{{- end }}
{{- end }}
