# Build it with `make image IMAGE=...` and push it to your registry.
image: localhost/graticule:latest
imagePullPolicy: IfNotPresent
imagePullSecrets: []

auth:
  # A Secret with the keys `auth` (neo4j/PASSWORD) and `cluster-secret`. Otherwise set the two values below.
  existingSecret: ""
  password: ""
  clusterSecret: ""
  # The previous cluster secret, during a rotation. With existingSecret, put it there as `accepted-secret` and set `rotating`.
  acceptedSecret: ""
  rotating: false

# OIDC and LDAP are configured in `settings`. These Secrets reach the servers as files.
signOn:
  # A Secret with the key `password`, of the LDAP system account.
  ldapPasswordSecret: ""
  # A Secret with the key `ca.crt`, if a provider's certificate is from a private authority.
  caSecret: ""

region: default
clusterDomain: cluster.local
# For one release per region: the host names of all primaries in the other releases.
seeds: []
# Secondaries and analytics servers in the other releases, which the default database should cover.
remoteSecondaries: 0

# One StatefulSet each.
primary:
  replicas: 3
  storage: 20Gi
  resources: { requests: { cpu: 500m, memory: 1Gi } }
  nodeSelector: {}
  tolerations: []
  # A podAntiAffinity replaces the chart's, which prefers a node of its own for each pod.
  affinity: {}
secondary:
  replicas: 0
  storage: 20Gi
  resources: { requests: { cpu: 500m, memory: 1Gi } }
  nodeSelector: {}
  tolerations: []
  affinity: {}
analytics:
  replicas: 0
  storage: 20Gi
  resources: { requests: { cpu: "1", memory: 4Gi } }
  nodeSelector: {}
  tolerations: []
  affinity: {}

# Gives a pool without a memory limit one equal to its request. Without a limit a server sizes itself for the whole node.
limitMemory: true
priorityClassName: ""
storageClass: ""
# DoNotSchedule enforces the spread over zones, but needs nodes with zone labels.
zoneSpread: ScheduleAnyway
# How long a stopping primary waits for all other primaries to be up and caught up.
restartWaitSeconds: 120
# How long a stopping server keeps serving while Services and load balancers take it out.
drainSeconds: 15
# For all objects and pods; for pods only.
commonLabels: {}
podLabels: {}
podAnnotations: {}
serviceAccountAnnotations: {}
# For the servers, such as a folder for LOAD CSV.
extraVolumes: []
extraVolumeMounts: []

# Server settings, such as `db.transaction.timeout: 30s`.
settings: {}
# Environment of the servers and the backup job, such as the endpoint and keys of object storage.
env: {}
envFrom: []
# URL of an OTLP/HTTP collector.
otlpEndpoint: ""

tls:
  # A Secret with tls.crt, tls.key and ca.crt, as cert-manager writes it. Bolt then requires TLS.
  existingSecret: ""
  # For a certificate from a public authority, which has no ca.crt and no name in the cluster's domain: turn privateCA off,
  # and give a name in the certificate under which the backup job and `helm test` reach the Service.
  privateCA: true
  serverName: ""

# The region's endpoint. Drivers need only this address.
service:
  type: ClusterIP
  annotations: {}
  # Further names under which browsers reach it.
  hosts: []
  # A pod without a quorum leaves the Service, unless no pod of the region has one. Turn this off to empty the Service
  # then too, for a global load balancer that judges the region by it.
  failOpen: true
  # ClientIP keeps an HTTP transaction on its server. By default that, but None for a LoadBalancer, where some clouds refuse it.
  sessionAffinity: ""
  # For a LoadBalancer: the networks that may connect, and Cluster or Local.
  sourceRanges: []
  externalTrafficPolicy: ""

# The console and the HTTP APIs; drivers use the Service. With tls.existingSecret the controller must speak HTTPS to the pods.
ingress:
  enabled: false
  host: ""
  className: ""
  annotations: {}
  tlsSecret: ""

# Each list holds NetworkPolicy peers, such as { namespaceSelector: ... } or { ipBlock: ... }.
networkPolicy:
  enabled: true
  # Who reaches Bolt, HTTP and HTTPS; everybody if empty.
  clients: []
  # Who reaches the metrics port; everybody if empty.
  monitoring: []
  # The servers of other releases. If empty: this chart's pods in any namespace, or everybody with seeds,
  # remoteSecondaries or external.domain.
  peers: []

# With a domain, each pod gets a load balancer and advertises POD.DOMAIN, to drivers and to other regions.
external:
  domain: ""
  annotations: {}
  sourceRanges: []

# Objects of the Prometheus Operator: scraping, and the alert rules. Enable the rules in one release per Prometheus.
serviceMonitor:
  enabled: false
  labels: {}
prometheusRule:
  enabled: false
  labels: {}
# A ConfigMap for Grafana's sidecar. Without labels it gets `grafana_dashboard: "1"`.
dashboards:
  enabled: false
  labels: {}
  annotations: {}

# Archives and standbys are options of a database. The servers reach a bucket with `env`, `envFrom` or their service account.
archive:
  # A Secret with the key `identity`, from `graticule backup keygen`. The servers read encrypted archives and backups with it.
  identitySecret: ""
  # A ReadWriteMany claim that all servers mount, for archives at file:///archives/NAME.
  existingClaim: ""

backup:
  # s3://bucket/prefix or gs://bucket/prefix; empty for no backups.
  destination: ""
  schedule: "0 3 * * *"
  keep: 14
  # Public keys (age1...) to encrypt the backups to.
  recipients: []
  # A run that takes longer is ended, so that it cannot hold up the next ones.
  deadlineSeconds: 72000
  nodeSelector: {}
  tolerations: []
