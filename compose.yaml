# Three daemons, each with its own application port on the Docker host, and Prometheus and Grafana:
#   docker compose up --build --wait
# Grafana: http://127.0.0.1:3000, Prometheus: http://127.0.0.1:9090. See docs/start/install.md#docker.
# For MQTT, add: -f compose.yaml -f deploy/compose/mqtt.yaml
x-node: &node
  image: nexusd:0.6.0
  build: .
  command: [--config, /etc/nexusd]
  environment:
    # Empty, so that the mounted file sets app.bind instead of the image.
    NEXUSD_APP_BIND: ""
    NEXUSD_DATA_DIR: /var/lib/nexusd
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 512m
  # Longer than delivery.drain-timeout-ms; by default Docker kills the container after 10 s.
  stop_grace_period: 15s
  restart: unless-stopped
  healthcheck:
    test:
      - CMD
      - bash
      - -c
      - exec 3<>/dev/tcp/127.0.0.1/9090; printf 'GET /readyz HTTP/1.0\r\n\r\n' >&3; grep -q ' 200 ' <&3
    interval: 5s
    timeout: 3s
    start_period: 30s

services:
  node-1:
    <<: *node
    hostname: node-1
    volumes: ["./deploy/compose/nexusd:/etc/nexusd:ro", "data-1:/var/lib/nexusd"]
    ports: ["127.0.0.1:5672:5672"]
  node-2:
    <<: *node
    hostname: node-2
    volumes: ["./deploy/compose/nexusd:/etc/nexusd:ro", "data-2:/var/lib/nexusd"]
    ports: ["127.0.0.1:5673:5672"]
  node-3:
    <<: *node
    hostname: node-3
    volumes: ["./deploy/compose/nexusd:/etc/nexusd:ro", "data-3:/var/lib/nexusd"]
    ports: ["127.0.0.1:5674:5672"]

  prometheus:
    image: prom/prometheus:v3.5.0
    command: [--config.file=/etc/prometheus/prometheus.yaml, --storage.tsdb.path=/prometheus, --storage.tsdb.retention.time=2d]
    volumes:
      - ./deploy/compose/prometheus.yaml:/etc/prometheus/prometheus.yaml:ro
      - ./deploy/prometheus/nexusd-alerts.yaml:/etc/prometheus/nexusd-alerts.yaml:ro
    ports: ["127.0.0.1:9090:9090"]
    restart: unless-stopped

  grafana:
    image: grafana/grafana:12.1.0
    environment:
      # No login is needed, because the port is published on the loopback address only.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/nexusd.json
    volumes:
      - ./deploy/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./deploy/grafana/nexusd.json:/var/lib/grafana/dashboards/nexusd.json:ro
    ports: ["127.0.0.1:3000:3000"]
    depends_on: [prometheus]
    restart: unless-stopped

volumes:
  data-1:
  data-2:
  data-3:
