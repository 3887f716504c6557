# Three regions, each with a primary and a secondary. From the host: neo4j://localhost:7687?region=us-east.
name: graticule-regions

x-server: &server
  image: ${GRATICULE_IMAGE:-localhost/graticule}
  read_only: true
  cap_drop: [ALL]
  restart: unless-stopped
  stop_grace_period: 30s

x-cluster: &cluster
  NEO4J_AUTH: neo4j/${GRATICULE_PASSWORD:-password123}
  NEO4J_server_cluster_secret: ${GRATICULE_SECRET:-for-local-experiments-only}
  NEO4J_dbms_cluster_endpoints: eu-west-1:6000,us-east-1:6000,ap-south-1:6000
  NEO4J_initial_dbms_default__primaries__count: 3
  NEO4J_initial_dbms_default__secondaries__count: 3
  NEO4J_initial_dbms_automatically__enable__free__servers: "true"
  NEO4J_server_metrics_prometheus_enabled: "true"
  NEO4J_server_metrics_prometheus_endpoint: 0.0.0.0:2004
  OTEL_EXPORTER_OTLP_ENDPOINT:
  OTEL_EXPORTER_OTLP_PROTOCOL:

services:
  eu-west-1:
    <<: *server
    container_name: eu-west-1
    hostname: eu-west-1
    ports: ["127.0.0.1:7687:7687", "127.0.0.1:7474:7474"]
    volumes: ["eu-west-1:/data"]
    environment:
      <<: *cluster
      NEO4J_server_name: eu-west-1
      NEO4J_server_region: eu-west
      NEO4J_initial_server_mode__constraint: PRIMARY
      NEO4J_server_cluster_advertised__address: eu-west-1:6000
      NEO4J_server_bolt_advertised__address: localhost:7687
      NEO4J_server_http_advertised__address: localhost:7474

  eu-west-2:
    <<: *server
    container_name: eu-west-2
    hostname: eu-west-2
    ports: ["127.0.0.1:7688:7687", "127.0.0.1:7475:7474"]
    volumes: ["eu-west-2:/data"]
    environment:
      <<: *cluster
      NEO4J_server_name: eu-west-2
      NEO4J_server_region: eu-west
      NEO4J_initial_server_mode__constraint: SECONDARY
      NEO4J_server_cluster_advertised__address: eu-west-2:6000
      NEO4J_server_bolt_advertised__address: localhost:7688
      NEO4J_server_http_advertised__address: localhost:7475

  us-east-1:
    <<: *server
    container_name: us-east-1
    hostname: us-east-1
    ports: ["127.0.0.1:7689:7687", "127.0.0.1:7476:7474"]
    volumes: ["us-east-1:/data"]
    environment:
      <<: *cluster
      NEO4J_server_name: us-east-1
      NEO4J_server_region: us-east
      NEO4J_initial_server_mode__constraint: PRIMARY
      NEO4J_server_cluster_advertised__address: us-east-1:6000
      NEO4J_server_bolt_advertised__address: localhost:7689
      NEO4J_server_http_advertised__address: localhost:7476

  us-east-2:
    <<: *server
    container_name: us-east-2
    hostname: us-east-2
    ports: ["127.0.0.1:7690:7687", "127.0.0.1:7477:7474"]
    volumes: ["us-east-2:/data"]
    environment:
      <<: *cluster
      NEO4J_server_name: us-east-2
      NEO4J_server_region: us-east
      NEO4J_initial_server_mode__constraint: SECONDARY
      NEO4J_server_cluster_advertised__address: us-east-2:6000
      NEO4J_server_bolt_advertised__address: localhost:7690
      NEO4J_server_http_advertised__address: localhost:7477

  ap-south-1:
    <<: *server
    container_name: ap-south-1
    hostname: ap-south-1
    ports: ["127.0.0.1:7691:7687", "127.0.0.1:7478:7474"]
    volumes: ["ap-south-1:/data"]
    environment:
      <<: *cluster
      NEO4J_server_name: ap-south-1
      NEO4J_server_region: ap-south
      NEO4J_initial_server_mode__constraint: PRIMARY
      NEO4J_server_cluster_advertised__address: ap-south-1:6000
      NEO4J_server_bolt_advertised__address: localhost:7691
      NEO4J_server_http_advertised__address: localhost:7478

  ap-south-2:
    <<: *server
    container_name: ap-south-2
    hostname: ap-south-2
    ports: ["127.0.0.1:7692:7687", "127.0.0.1:7479:7474"]
    volumes: ["ap-south-2:/data"]
    environment:
      <<: *cluster
      NEO4J_server_name: ap-south-2
      NEO4J_server_region: ap-south
      NEO4J_initial_server_mode__constraint: SECONDARY
      NEO4J_server_cluster_advertised__address: ap-south-2:6000
      NEO4J_server_bolt_advertised__address: localhost:7692
      NEO4J_server_http_advertised__address: localhost:7479

volumes:
  eu-west-1:
  eu-west-2:
  us-east-1:
  us-east-2:
  ap-south-1:
  ap-south-2:
