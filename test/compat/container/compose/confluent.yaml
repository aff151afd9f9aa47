# The style of confluentinc/cp-kafka: scripts without a suffix, and a volume that no variable names.
services:
  kafka:
    image: ${IMAGE}
    hostname: kafka
    ports: ["127.0.0.1:${PORT_1}:9092"]
    environment:
      CLUSTER_ID: b3R0bGEtY29tcG9zZS0wMQ
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://kafka:29092,CONTROLLER://kafka:29093,PLAINTEXT_HOST://0.0.0.0:9092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:29092,PLAINTEXT_HOST://127.0.0.1:${PORT_1}
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: PLAINTEXT
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:29093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_JMX_PORT: 9101
    volumes: ["data:/var/lib/kafka/data"]
    healthcheck:
      test: nc -z localhost 9092
      interval: 1s
      retries: 30
  init:
    image: ${IMAGE}
    depends_on:
      kafka: { condition: service_healthy }
    command: >
      bash -c "cub kafka-ready -b kafka:29092 1 60 &&
      kafka-topics --bootstrap-server kafka:29092 --create --if-not-exists --topic orders --partitions 3
      --replication-factor 1 --config retention.ms=-1"

volumes:
  data:
