{{- define "graticule.serviceHost" -}}
{{ .Release.Name }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "graticule.headlessHost" -}}
{{ .Release.Name }}-servers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The HTTP address of the release for its jobs. */}}
{{- define "graticule.httpAddress" -}}
{{- if .Values.tls.existingSecret -}}
https://{{ .Values.tls.serverName | default (include "graticule.serviceHost" .) }}:7473
{{- else -}}
{{ include "graticule.serviceHost" . }}:7474
{{- end }}
{{- end }}

{{/* Not empty if the jobs must trust the ca.crt of the TLS Secret. */}}
{{- define "graticule.privateCA" -}}
{{ if and .Values.tls.existingSecret (ne (toString .Values.tls.privateCA) "false") }}true{{ end }}
{{- end }}

{{/* The settings of all servers of the release. None may depend on a number of replicas: see bootstrap.yaml. */}}
{{- define "graticule.settings" -}}
{{- $headless := include "graticule.headlessHost" . }}
{{- $domain := .Values.external.domain | default $headless }}
{{- $short := printf "%s.%s" .Release.Name .Release.Namespace }}
{{- $hosts := list "localhost" .Release.Name $short (print $short ".svc") (include "graticule.serviceHost" .) }}
server.name: $(POD_NAME)
server.region: {{ quote .Values.region }}
server.zone: $(POD_ZONE)
server.default_advertised_address: $(POD_NAME).{{ $domain }}
server.http.allowed_hosts: {{ concat $hosts (list (print "." $headless) (print "." $domain)) .Values.service.hosts (list .Values.tls.serverName (.Values.ingress).host) | compact | uniq | join "," | quote }}
dbms.cluster.endpoints: {{ $headless }}:6000{{ range .Values.seeds }},{{ . }}:6000{{ end }}
dbms.cluster.minimum_initial_system_primaries_count: $(BOOTSTRAP_PRIMARIES)
initial.dbms.default_primaries_count: $(BOOTSTRAP_PRIMARIES)
initial.dbms.default_secondaries_count: $(BOOTSTRAP_SECONDARIES)
initial.dbms.automatically_enable_free_servers: true
dbms.routing.default_router: {{ if .Values.external.domain }}CLIENT{{ else }}SERVER{{ end }}
server.shutdown.drain_time: {{ int .Values.drainSeconds }}s
# The preStop hook reads the replication status, and must keep working after passwords have changed.
dbms.security.cluster_status_auth_enabled: false
server.logs.security.destination: STREAM
{{- if (.Values.signOn).caSecret }}
dbms.security.provider_ca_file: /etc/graticule/provider-ca.crt
{{- end }}
{{- if (.Values.archive).identitySecret }}
dbms.backup.identity_file: /etc/graticule-identity/identity
{{- end }}
{{- if .Values.serviceMonitor.enabled }}
server.metrics.prometheus.enabled: true
server.metrics.prometheus.endpoint: 0.0.0.0:2004
{{- end }}
{{- if .Values.tls.existingSecret }}
server.bolt.tls_level: REQUIRED
server.https.enabled: true
dbms.ssl.policy.bolt.enabled: true
{{- range list "bolt" "https" }}
dbms.ssl.policy.{{ . }}.public_certificate: /etc/graticule/tls.crt
dbms.ssl.policy.{{ . }}.private_key: /etc/graticule/tls.key
{{- end }}
{{- end }}
{{- end }}
