# Gives each daemon of compose.yaml a volume for its data directory, see docs/operating/docker.md:
#   docker compose -f compose.yaml -f deploy/compose/data.yaml up --build --wait
services:
  node-1:
    environment: {NEXUSD_DATA_DIR: /var/lib/nexusd}
    volumes: ["data-1:/var/lib/nexusd"]
  node-2:
    environment: {NEXUSD_DATA_DIR: /var/lib/nexusd}
    volumes: ["data-2:/var/lib/nexusd"]
  node-3:
    environment: {NEXUSD_DATA_DIR: /var/lib/nexusd}
    volumes: ["data-3:/var/lib/nexusd"]

volumes:
  data-1:
  data-2:
  data-3:
