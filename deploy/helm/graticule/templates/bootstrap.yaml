{{- $primaries := add .Values.primary.replicas (len .Values.seeds) }}
{{- $secondaries := add .Values.secondary.replicas .Values.analytics.replicas .Values.remoteSecondaries }}
{{- if or (lt $primaries 1) (gt $primaries 11) (gt $secondaries 20) }}
{{- fail "a cluster needs 1 to 11 primaries (primary.replicas and seeds together) and at most 20 secondaries" }}
{{- end }}
# These count only when the cluster first forms. In the pod template they would restart every pod when a pool is scaled.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-bootstrap
  labels: {{- include "graticule.objectLabels" . | nindent 4 }}
data:
  primaries: {{ quote $primaries }}
  secondaries: {{ quote $secondaries }}
