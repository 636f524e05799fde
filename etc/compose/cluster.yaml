# Three members instead of one server: docker compose -f compose.yaml -f cluster.yaml up -d
services:
  setup:
    command: [one, two, three]
    volumes:
      - two-config:/volumes/two
      - three-config:/volumes/three

  two:
    extends: {file: compose.yaml, service: one}
    ports: !override ["127.0.0.1:9194:9094", "127.0.0.1:9196:9096", "127.0.0.1:9197:9097", "127.0.0.1:8180:8080"]
    volumes:
      - two-config:/etc/pinfold:ro,nocopy
      - two-data:/var/lib/pinfold

  three:
    extends: {file: compose.yaml, service: one}
    ports: !override ["127.0.0.1:9294:9094", "127.0.0.1:9296:9096", "127.0.0.1:9297:9097", "127.0.0.1:8280:8080"]
    volumes:
      - three-config:/etc/pinfold:ro,nocopy
      - three-data:/var/lib/pinfold

  agent:
    environment:
      PINFOLD_ADMIN: https://one:9096,https://two:9096,https://three:9096

volumes:
  two-config:
  two-data:
  three-config:
  three-data:
