# From deploy/compose: docker compose -f compose.yaml -f ../observability/compose.yaml up
include:
  - ../observability/stack.yaml

x-observed: &observed
  environment:
    OTEL_EXPORTER_OTLP_ENDPOINT: http://collector:4317
    OTEL_EXPORTER_OTLP_PROTOCOL: grpc
    OTEL_SEMCONV_STABILITY_OPT_IN: database
  networks:
    default:
      aliases: [graticule-metrics] # Prometheus finds all servers under this name

services:
  server1: *observed
  server2: *observed
  server3: *observed
