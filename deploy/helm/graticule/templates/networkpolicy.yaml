{{- if (.Values.networkPolicy).enabled }}
{{- $policy := .Values.networkPolicy }}
{{- $own := dict "podSelector" (dict "matchLabels" (include "graticule.labels" . | fromYaml)) }}
{{- $servers := dict "namespaceSelector" (dict) "podSelector" (dict "matchLabels" (dict "app.kubernetes.io/name" "graticule" "app.kubernetes.io/component" "server")) }}
{{- $remote := or .Values.seeds .Values.external.domain .Values.remoteSecondaries }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "graticule.objectLabels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "graticule.serverLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  # A rule without `from` admits every source.
  ingress:
    - ports: [{ port: 7687 }, { port: 7474 }, { port: 7473 }]
      {{- with $policy.clients }}
      from: {{ prepend . $own | toJson }}
      {{- end }}
    - ports: [{ port: 2004 }]
      {{- with $policy.monitoring }}
      from: {{ toJson . }}
      {{- end }}
    # Servers also ask each other's HTTP port, in probes and before a restart.
    - ports: [{ port: 6000, protocol: UDP }, { port: 7474 }]
      {{- if $policy.peers }}
      from: {{ prepend $policy.peers $own | toJson }}
      {{- else if not $remote }}
      from: {{ list $servers | toJson }}
      {{- end }}
{{- end }}
