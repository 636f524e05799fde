# One Pinfold server with its gateway, and a Kubo daemon with its agent. Add cluster.yaml for three members.
# The manual is docs/operations/containers.md.
name: pinfold

x-service: &service
  user: "999:999"
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  stop_grace_period: 60s
  depends_on:
    setup: {condition: service_completed_successfully}

services:
  # Generates the secrets and certificates once, and gives the volumes to user 999.
  setup:
    image: ${SERVER_IMAGE:-localhost/pinfold}
    user: "0:0"
    read_only: true
    network_mode: none
    entrypoint: [sh, /setup.sh]
    command: [one]
    healthcheck: {disable: true}
    volumes:
      - ./setup.sh:/setup.sh:ro,z
      - site:/var/lib/pinfold
      - one-config:/volumes/one
      - agent-config:/volumes/agent
      - ipfs:/volumes/ipfs

  one:
    <<: *service
    image: ${SERVER_IMAGE:-localhost/pinfold}
    env_file: server.env
    ports: ["127.0.0.1:9094:9094", "127.0.0.1:9096:9096", "127.0.0.1:9097:9097", "127.0.0.1:8080:8080"]
    volumes:
      - one-config:/etc/pinfold:ro,nocopy
      - one-data:/var/lib/pinfold

  # The gateway accepts a daemon at its agent's address. This container keeps that address while either of them restarts.
  storage:
    <<: *service
    image: ${AGENT_IMAGE:-localhost/pinfold-agent}
    init: true
    entrypoint: [sleep, infinity]
    healthcheck: {disable: true}
    ports: ["4001:4001", "4001:4001/udp"]

  kubo:
    <<: *service
    image: ${KUBO_IMAGE:-ipfs/kubo:v0.43.1}
    network_mode: service:storage
    entrypoint: [sh, /start-kubo.sh]
    # The agent's health check covers the daemon.
    healthcheck: {disable: true}
    environment:
      HOME: /data/ipfs
      IPFS_PATH: /data/ipfs/repository
      KUBO_CONFIG: |
        Datastore.StorageMax "${STORAGE_MAX:-100GB}"
        ${KUBO_CONFIG:-}
    volumes:
      - ../helm/pinfold/files/start-kubo.sh:/start-kubo.sh:ro,z
      - agent-config:/etc/pinfold:ro,nocopy
      - ipfs:/data/ipfs:nocopy

  agent:
    <<: *service
    image: ${AGENT_IMAGE:-localhost/pinfold-agent}
    network_mode: service:storage
    command:
      - agent
      - --name=storage
      - --ca=/etc/pinfold/authority.pem
      - --join-token-file=/etc/pinfold/join.token
      - --ipfs-authorization-file=/etc/pinfold/kubo.token
      - --state-dir=/data/ipfs/agent
    environment:
      PINFOLD_ADMIN: https://one:9096
    volumes:
      - agent-config:/etc/pinfold:ro,nocopy
      - ipfs:/data/ipfs:nocopy

volumes:
  site:
  one-config:
  one-data:
  agent-config:
  ipfs:
