apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "graticule.objectLabels" . | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  {{- $balanced := eq .Values.service.type "LoadBalancer" }}
  sessionAffinity: {{ .Values.service.sessionAffinity | default (ternary "None" "ClientIP" $balanced) }}
  {{- with .Values.service.sourceRanges }}
  {{- if not $balanced }}{{ fail "service.sourceRanges needs service.type LoadBalancer; otherwise use networkPolicy.clients" }}{{ end }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  {{- with .Values.service.externalTrafficPolicy }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  selector:
    {{- include "graticule.serverLabels" . | nindent 4 }}
    graticule/endpoint: "true"
  ports:
    - { name: bolt, port: 7687 }
    {{- if .Values.tls.existingSecret }}
    - { name: https, port: 7473 }
    {{- else }}
    - { name: http, port: 7474 }
    {{- end }}
---
# Servers find each other through this name, and must do so before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-servers
  labels: {{ merge (include "graticule.serverLabels" . | fromYaml) (.Values.commonLabels | default dict) | toJson }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "graticule.serverLabels" . | nindent 4 }}
  ports:
    - { name: cluster, port: 6000, protocol: UDP }
    - { name: metrics, port: 2004 }
