{{- if .Values.external.domain }}
{{- if not .Values.external.sourceRanges }}
{{- fail "external.domain needs external.sourceRanges: the networks of your clients and of all regions" }}
{{- end }}
{{- range $kind := list "primary" "secondary" "analytics" }}
{{- range until (int (get $.Values $kind).replicas) }}
{{- $pod := printf "%s-%s-%d" $.Release.Name $kind . }}
{{- $dns := dict "external-dns.alpha.kubernetes.io/hostname" (print $pod "." $.Values.external.domain) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $pod }}
  labels: {{- include "graticule.objectLabels" $ | nindent 4 }}
  annotations: {{ merge $dns $.Values.external.annotations | toJson }}
spec:
  type: LoadBalancer
  loadBalancerSourceRanges: {{ toJson $.Values.external.sourceRanges }}
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ $pod }}
  ports:
    - { name: bolt, port: 7687 }
    - { name: http, port: 7474 }
    {{- if $.Values.tls.existingSecret }}
    - { name: https, port: 7473 }
    {{- end }}
    - { name: cluster, port: 6000, protocol: UDP }
{{- end }}
{{- end }}
{{- end }}
