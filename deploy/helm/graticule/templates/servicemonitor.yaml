{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{ merge (include "graticule.labels" . | fromYaml) .Values.serviceMonitor.labels (.Values.commonLabels | default dict) | toJson }}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{- include "graticule.serverLabels" . | nindent 6 }}
  endpoints:
    - port: metrics
{{- end }}
