{{- define "graticule.labels" -}}
app.kubernetes.io/name: graticule
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Selectors cannot change, so they lack the user's labels. The chart's own labels win. */}}
{{- define "graticule.objectLabels" -}}
{{ merge (include "graticule.labels" . | fromYaml) (.Values.commonLabels | default dict) | toYaml }}
{{- end }}

{{/* The labels of a pod without those that the chart selects by. */}}
{{- define "graticule.podLabels" -}}
{{- $labels := merge (include "graticule.labels" . | fromYaml) (.Values.podLabels | default dict) (.Values.commonLabels | default dict) -}}
{{ omit $labels "app.kubernetes.io/component" "graticule/pool" "graticule/endpoint" | toYaml }}
{{- end }}

{{/* Labels of the server pods, which the backup job's pods lack. */}}
{{- define "graticule.serverLabels" -}}
{{ include "graticule.labels" . }}
app.kubernetes.io/component: server
{{- end }}

{{/* A value as a string. Helm would print a large number as 1e+06. */}}
{{- define "graticule.text" -}}
{{ if kindIs "string" . }}{{ . }}{{ else }}{{ toJson . }}{{ end }}
{{- end }}

{{/* What the pods of the servers, the backup job and the test have in common. It ends inside `volumes`. */}}
{{- define "graticule.pod" -}}
serviceAccountName: {{ .Release.Name }}
automountServiceAccountToken: false
# A service named graticule or neo4j would add variables that look like settings.
enableServiceLinks: false
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
securityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
volumes:
  # Mounted whole, so that renewed certificates reach a running server.
  - name: secrets
    projected:
      sources:
        - secret: { name: {{ .Values.auth.existingSecret | default .Release.Name | quote }} }
        {{- with (.Values.signOn).ldapPasswordSecret }}
        - secret: { name: {{ quote . }}, items: [{ key: password, path: ldap-password }] }
        {{- end }}
        {{- with (.Values.signOn).caSecret }}
        - secret: { name: {{ quote . }}, items: [{ key: ca.crt, path: provider-ca.crt }] }
        {{- end }}
        {{- with .Values.tls.existingSecret }}
        - secret: { name: {{ quote . }} }
        {{- end }}
{{- end }}

{{/* Likewise for their containers. It ends inside `env`, so that the caller can add to that. */}}
{{- define "graticule.container" -}}
image: {{ .Values.image | quote }}
imagePullPolicy: {{ .Values.imagePullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
envFrom: {{ toJson .Values.envFrom }}
env:
  {{- range $name, $value := .Values.env }}
  - { name: {{ quote $name }}, value: {{ include "graticule.text" $value | quote }} }
  {{- end }}
{{- end }}
