# The style of bitnami/kafka: KAFKA_CFG_ variables, scripts with a suffix, and a volume above the data directory.
services:
  kafka:
    image: ${IMAGE}
    ports: ["127.0.0.1:${PORT_1}:9094"]
    environment:
      - ALLOW_PLAINTEXT_LISTENER=yes
      - KAFKA_ENABLE_KRAFT=yes
      - KAFKA_CFG_NODE_ID=0
      - KAFKA_CFG_PROCESS_ROLES=controller,broker
      - KAFKA_CFG_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093,EXTERNAL://:9094
      - KAFKA_CFG_ADVERTISED_LISTENERS=PLAINTEXT://kafka:9092,EXTERNAL://127.0.0.1:${PORT_1}
      - KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,EXTERNAL:PLAINTEXT,PLAINTEXT:PLAINTEXT
      - KAFKA_CFG_CONTROLLER_LISTENER_NAMES=CONTROLLER
      - KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=0@kafka:9093
    volumes: ["data:/bitnami/kafka"]
    healthcheck:
      test: kafka-topics.sh --bootstrap-server localhost:9092 --list
      interval: 1s
      retries: 30
  init:
    image: ${IMAGE}
    depends_on:
      kafka: { condition: service_healthy }
    command: /opt/bitnami/kafka/bin/kafka-topics.sh --bootstrap-server kafka:9092 --create --if-not-exists --topic orders --partitions 3

volumes:
  data:
