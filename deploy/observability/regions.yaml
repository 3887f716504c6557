# From deploy/compose: docker compose -f regions.yaml -f ../observability/regions.yaml up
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
  eu-west-1: *observed
  eu-west-2: *observed
  us-east-1: *observed
  us-east-2: *observed
  ap-south-1: *observed
  ap-south-2: *observed
