{{- if .Values.backup.destination }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ .Release.Name }}-backup
  labels: {{- include "graticule.objectLabels" . | nindent 4 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 1
      activeDeadlineSeconds: {{ .Values.backup.deadlineSeconds | default 72000 | int }}
      template:
        metadata:
          labels: {{- include "graticule.podLabels" . | nindent 12 }}
        spec:
          {{- include "graticule.pod" . | nindent 10 }}
          restartPolicy: Never
          nodeSelector: {{ toJson .Values.backup.nodeSelector }}
          tolerations: {{ toJson .Values.backup.tolerations }}
          containers:
            - name: backup
              {{- include "graticule.container" . | nindent 14 }}
              args:
                - backup
                - --all
                - --auth-file=/etc/graticule/auth
                - {{ print "--to-path=" .Values.backup.destination | quote }}
                - --keep={{ .Values.backup.keep }}
                {{- range .Values.backup.recipients }}
                - --recipient={{ . }}
                {{- end }}
                - --from={{ include "graticule.httpAddress" . }}
                {{- if include "graticule.privateCA" . }}
                - --ca-file=/etc/graticule/ca.crt
                {{- end }}
              resources: { requests: { cpu: 100m, memory: 256Mi } }
              volumeMounts:
                - { name: secrets, mountPath: /etc/graticule, readOnly: true }
{{- end }}
