# Monitoring for evaluation on one machine: ports on loopback only, no logins, no lasting storage.
services:
  collector:
    image: otel/opentelemetry-collector-contrib:0.128.0
    volumes: ["./collector.yaml:/etc/otelcol-contrib/config.yaml:ro"]
    depends_on: [tempo, jaeger]

  tempo:
    image: grafana/tempo:2.8.1
    command: [-config.file=/etc/tempo.yaml]
    volumes: ["./tempo.yaml:/etc/tempo.yaml:ro"]

  jaeger:
    image: jaegertracing/jaeger:2.7.0
    ports: ["127.0.0.1:16686:16686"]

  prometheus:
    image: prom/prometheus:v3.5.0
    command: [--config.file=/etc/prometheus/prometheus.yml, --enable-feature=exemplar-storage]
    volumes: ["./prometheus:/etc/prometheus:ro"]
    ports: ["127.0.0.1:9090:9090"]

  grafana:
    image: grafana/grafana:12.1.0
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Editor # traces open in Explore, which viewers cannot use
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/graticule.json
    volumes:
      - ./grafana/datasources.yaml:/etc/grafana/provisioning/datasources/graticule.yaml:ro
      - ./grafana/dashboards.yaml:/etc/grafana/provisioning/dashboards/graticule.yaml:ro
      - ./grafana/dashboards:/etc/grafana/dashboards:ro
    ports: ["127.0.0.1:3000:3000"]
