apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "graticule.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.serviceAccountAnnotations }}
{{- if not .Values.auth.existingSecret }}
{{- $missing := "set auth.existingSecret, or both auth.password and auth.clusterSecret" }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "graticule.labels" . | nindent 4 }}
data:
  auth: {{ required $missing .Values.auth.password | print "neo4j/" | b64enc | quote }}
  cluster-secret: {{ required $missing .Values.auth.clusterSecret | b64enc | quote }}
{{- end }}
