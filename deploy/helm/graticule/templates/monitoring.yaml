{{- if (.Values.prometheusRule).enabled }}
{{- $rules := .Files.Get "files/alerts.yml" | required "files/alerts.yml is missing: use the chart in its clone, or `helm package` it there" }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}
  labels: {{ merge (include "graticule.objectLabels" . | fromYaml) (.Values.prometheusRule.labels | default dict) | toJson }}
spec: {{- $rules | nindent 2 }}
{{- end }}
{{- if (.Values.dashboards).enabled }}
{{- $dashboards := .Files.Glob "files/dashboards/*.json" }}
{{- if not $dashboards }}{{ fail "files/dashboards is missing: use the chart in its clone, or `helm package` it there" }}{{ end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-dashboards
  labels: {{ merge (include "graticule.objectLabels" . | fromYaml) (.Values.dashboards.labels | default (dict "grafana_dashboard" "1")) | toJson }}
  annotations: {{ .Values.dashboards.annotations | default dict | toJson }}
data: {{- $dashboards.AsConfig | nindent 2 }}
{{- end }}
