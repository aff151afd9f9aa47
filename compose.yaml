# Programs on this machine connect to localhost:9092 (set OTTLA_PORT for another port), and other services to ottla:19092.
# The console is at http://localhost:9092, and the schema registry at http://localhost:8081 and http://ottla:8081.
services:
  ottla:
    build: .
    command: ["--http", "--registry-port", "8081"]
    ports:
      # The broker has no authentication, so it is published on loopback only.
      - "127.0.0.1:${OTTLA_PORT:-9092}:9092"
      - "127.0.0.1:${OTTLA_REGISTRY_PORT:-8081}:8081"
    environment:
      KAFKA_LISTENERS: "HOST://:9092,SERVICES://:19092"
      KAFKA_ADVERTISED_LISTENERS: "HOST://localhost:${OTTLA_PORT:-9092},SERVICES://ottla:19092"
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: "HOST:PLAINTEXT,SERVICES:PLAINTEXT"
      KAFKA_INTER_BROKER_LISTENER_NAME: "SERVICES"
    volumes:
      - "data:/var/lib/ottla"

volumes:
  data:
