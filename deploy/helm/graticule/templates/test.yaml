# `helm test`: the Service leads to a server, and all primaries are up and have caught up.
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-test
  labels: {{- include "graticule.podLabels" . | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  {{- include "graticule.pod" . | nindent 2 }}
  restartPolicy: Never
  nodeSelector: {{ toJson .Values.primary.nodeSelector }}
  tolerations: {{ toJson .Values.primary.tolerations }}
  containers:
    - name: health
      {{- include "graticule.container" . | nindent 6 }}
      args:
        - health
        - --quorum
        - --replicated
        - --wait=2m
        {{- if include "graticule.privateCA" . }}
        - --ca-file=/etc/graticule/ca.crt
        {{- end }}
        - {{ include "graticule.httpAddress" . }}
      resources: { requests: { cpu: 10m, memory: 64Mi } }
      volumeMounts:
        - { name: secrets, mountPath: /etc/graticule, readOnly: true }
