# Three primaries. Each advertises the port it has on the host, so drivers there can route: neo4j://localhost:7687.
name: graticule

x-server: &server
  image: ${GRATICULE_IMAGE:-localhost/graticule}
  read_only: true
  cap_drop: [ALL]
  restart: unless-stopped
  stop_grace_period: 30s

x-cluster: &cluster
  NEO4J_AUTH: neo4j/${GRATICULE_PASSWORD:-password123}
  NEO4J_server_cluster_secret: ${GRATICULE_SECRET:-for-local-experiments-only}
  NEO4J_dbms_cluster_endpoints: server1:6000,server2:6000,server3:6000
  NEO4J_initial_dbms_default__primaries__count: 3
  NEO4J_initial_dbms_automatically__enable__free__servers: "true"
  NEO4J_server_metrics_prometheus_enabled: "true"
  NEO4J_server_metrics_prometheus_endpoint: 0.0.0.0:2004
  OTEL_EXPORTER_OTLP_ENDPOINT:
  OTEL_EXPORTER_OTLP_PROTOCOL:

services:
  server1:
    <<: *server
    container_name: server1
    hostname: server1
    ports: ["127.0.0.1:7687:7687", "127.0.0.1:7474:7474"]
    volumes: ["server1:/data"]
    environment:
      <<: *cluster
      NEO4J_server_name: server1
      NEO4J_server_cluster_advertised__address: server1:6000
      NEO4J_server_bolt_advertised__address: localhost:7687
      NEO4J_server_http_advertised__address: localhost:7474

  server2:
    <<: *server
    container_name: server2
    hostname: server2
    ports: ["127.0.0.1:7688:7687", "127.0.0.1:7475:7474"]
    volumes: ["server2:/data"]
    environment:
      <<: *cluster
      NEO4J_server_name: server2
      NEO4J_server_cluster_advertised__address: server2:6000
      NEO4J_server_bolt_advertised__address: localhost:7688
      NEO4J_server_http_advertised__address: localhost:7475

  server3:
    <<: *server
    container_name: server3
    hostname: server3
    ports: ["127.0.0.1:7689:7687", "127.0.0.1:7476:7474"]
    volumes: ["server3:/data"]
    environment:
      <<: *cluster
      NEO4J_server_name: server3
      NEO4J_server_cluster_advertised__address: server3:6000
      NEO4J_server_bolt_advertised__address: localhost:7689
      NEO4J_server_http_advertised__address: localhost:7476

volumes:
  server1:
  server2:
  server3:
