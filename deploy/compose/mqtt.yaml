# Adds MQTT to the three daemons of compose.yaml, on the ports 1883 to 1885 of the Docker host, see docs/clients/mqtt.md:
#   docker compose -f compose.yaml -f deploy/compose/mqtt.yaml up --build --wait
services:
  node-1:
    environment: {NEXUSD_MQTT_PORT: "1883"}
    ports: ["127.0.0.1:1883:1883"]
  node-2:
    environment: {NEXUSD_MQTT_PORT: "1883"}
    ports: ["127.0.0.1:1884:1883"]
  node-3:
    environment: {NEXUSD_MQTT_PORT: "1883"}
    ports: ["127.0.0.1:1885:1883"]
