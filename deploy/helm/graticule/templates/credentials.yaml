apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "graticule.objectLabels" . | nindent 4 }}
  annotations: {{ toJson .Values.serviceAccountAnnotations }}
{{- if not .Values.auth.existingSecret }}
{{- $missing := "set auth.existingSecret, or both auth.password and auth.clusterSecret" }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "graticule.objectLabels" . | nindent 4 }}
data:
  auth: {{ required $missing .Values.auth.password | print "neo4j/" | b64enc | quote }}
  cluster-secret: {{ required $missing .Values.auth.clusterSecret | b64enc | quote }}
  accepted-secret: {{ .Values.auth.acceptedSecret | default .Values.auth.clusterSecret | b64enc | quote }}
{{- with (lookup "v1" "Secret" .Release.Namespace .Release.Name).data }}
{{- $running := get . "cluster-secret" | b64dec }}
{{- if not (has $running (list "" $.Values.auth.clusterSecret $.Values.auth.acceptedSecret)) }}
{{- fail "a server that restarts with another auth.clusterSecret would be shut out: set auth.acceptedSecret to the previous one" }}
{{- end }}
{{- end }}
{{- else if .Values.auth.acceptedSecret }}
{{- fail "with auth.existingSecret, put the previous secret there as accepted-secret and set auth.rotating" }}
{{- end }}
