receivers:
  otlp:
    protocols:
      grpc: {endpoint: "0.0.0.0:4317"}
      http: {endpoint: "0.0.0.0:4318"}

processors:
  memory_limiter: {check_interval: 1s, limit_mib: 512}
  # Keeps every commit, every slow or failed transaction, and 2% of other reads.
  # All servers must send to the same collector: the decision needs the whole trace.
  tail_sampling:
    decision_wait: 15s
    policies:
      - {name: commits, type: string_attribute, string_attribute: {key: graticule.role, values: [primary, secondary]}}
      - {name: failed, type: status_code, status_code: {status_codes: [ERROR]}}
      - {name: slow, type: latency, latency: {threshold_ms: 500}}
      - {name: reads, type: probabilistic, probabilistic: {sampling_percentage: 2}}
  batch: {}

exporters:
  otlp/tempo: {endpoint: "tempo:4317", tls: {insecure: true}}
  otlp/jaeger: {endpoint: "jaeger:4317", tls: {insecure: true}}

service:
  pipelines:
    traces:
      receivers: [otlp]
      processors: [memory_limiter, tail_sampling, batch]
      exporters: [otlp/tempo, otlp/jaeger]
