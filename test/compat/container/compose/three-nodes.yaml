# Three combined nodes without CLUSTER_ID, which rely on the image's own health check.
x-environment: &environment
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_LISTENERS: HOST://:9094,SERVICES://:19092,CONTROLLER://:9093
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,SERVICES:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: SERVICES
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093

services:
  kafka-1:
    image: ${IMAGE}
    ports: ["127.0.0.1:${PORT_1}:9094"]
    environment:
      <<: *environment
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: HOST://127.0.0.1:${PORT_1},SERVICES://kafka-1:19092
    volumes: ["data-1:/var/lib/kafka/data"]
  kafka-2:
    image: ${IMAGE}
    ports: ["127.0.0.1:${PORT_2}:9094"]
    environment:
      <<: *environment
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: HOST://127.0.0.1:${PORT_2},SERVICES://kafka-2:19092
    volumes: ["data-2:/var/lib/kafka/data"]
  kafka-3:
    image: ${IMAGE}
    ports: ["127.0.0.1:${PORT_3}:9094"]
    environment:
      <<: *environment
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: HOST://127.0.0.1:${PORT_3},SERVICES://kafka-3:19092
    volumes: ["data-3:/var/lib/kafka/data"]
  init:
    image: ${IMAGE}
    depends_on:
      kafka-1: { condition: service_healthy }
      kafka-2: { condition: service_healthy }
      kafka-3: { condition: service_healthy }
    command: >
      kafka-topics --bootstrap-server kafka-1:19092 --create --if-not-exists --topic orders --partitions 3
      --replication-factor 3 --config min.insync.replicas=2

volumes:
  data-1:
  data-2:
  data-3:
