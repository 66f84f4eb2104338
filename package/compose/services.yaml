# The services that compose.yaml and cluster.yaml extend. This file is not started by itself.
services:
  odradek:
    image: ${ODRADEK_IMAGE:-odradek:1.2.0}
    # The image is built locally. A registry may have an unrelated image of the same name.
    pull_policy: never
    # The image declares these as volumes, so every `down` would otherwise leave anonymous volumes behind.
    tmpfs: [/etc/kafka/secrets, /mnt/shared/config]

  node:
    extends: odradek
    environment:
      KAFKA_PROCESS_ROLES: broker,controller
      # A client reconnects to the address that its listener advertises, and that differs between the host and containers.
      KAFKA_LISTENERS: HOST://:9092,DOCKER://:19092,CONTROLLER://:19093
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,DOCKER:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: DOCKER
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_LOG_DIRS: /var/lib/kafka/data
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
      # Empty means all interfaces.
      KAFKA_ODRADEK_HTTP_HOST: ""
      KAFKA_ODRADEK_HTTP_PORT: 9404
      KAFKA_ODRADEK_HTTP_CONSOLE_ANONYMOUS: everyone
      KAFKA_ODRADEK_REGISTRY_LISTENER: http://:8081
    # Unlike the image's own check, this one waits until the node serves clients.
    healthcheck:
      test: [CMD, wget, -q, -Y, "off", -O, "-", "http://127.0.0.1:9404/health/ready"]
      interval: 2s
      start_period: 2m
    stop_grace_period: 1m

  # Prints MESSAGE. It then keeps running, because `up --wait` fails if a container exits.
  message:
    extends: odradek
    command: [bash, -c, 'trap "exit 0" TERM; echo "$$MESSAGE"; sleep infinity & wait']
    network_mode: none
    tmpfs: [/var/lib/kafka/data]
    healthcheck: {disable: true}
