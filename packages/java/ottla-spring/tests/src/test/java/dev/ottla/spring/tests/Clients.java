package dev.ottla.spring.tests;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.utils.KafkaTestUtils;

/** Looks at a broker through Kafka's own clients. */
final class Clients {
  private Clients() {}

  static Admin admin(String bootstrapServers) {
    return Admin.create(Map.of("bootstrap.servers", bootstrapServers));
  }

  static TopicDescription describe(String bootstrapServers, String topic) throws Exception {
    try (Admin admin = admin(bootstrapServers)) {
      return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
    }
  }

  static String setting(EmbeddedKafkaBroker broker, String name) throws Exception {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.BROKER, "0");
    try (Admin admin = admin(broker.getBrokersAsString())) {
      return admin.describeConfigs(List.of(resource)).all().get().get(resource).get(name).value();
    }
  }

  static void send(EmbeddedKafkaBroker broker, String topic, String value) throws Exception {
    try (Producer<Integer, String> producer = new KafkaProducer<>(KafkaTestUtils.producerProps(broker))) {
      producer.send(new ProducerRecord<>(topic, 0, 1, value)).get();
    }
  }

  /** The consumer has Kafka's default {@code auto.offset.reset}, so only a seek makes it read earlier records. */
  static Consumer<String, String> consumer(EmbeddedKafkaBroker broker) {
    Map<String, Object> properties =
        Map.of(
            "bootstrap.servers", broker.getBrokersAsString(),
            "group.id", UUID.randomUUID().toString(),
            "fetch.max.wait.ms", 20);
    return new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer());
  }

  static List<String> receive(Consumer<String, String> consumer, int count) {
    List<String> values = new ArrayList<>();
    KafkaTestUtils.getRecords(consumer, Duration.ofMinutes(2), count).forEach(record -> values.add(record.value()));
    return values;
  }

  /** Returns the first of three free ports below the kernel's ephemeral range, from which no client takes one. */
  static int freePorts() {
    for (int attempt = 0; attempt < 100; attempt++) {
      int port = ThreadLocalRandom.current().nextInt(7000, 9000);
      if (isFree(port) && isFree(port + 1) && isFree(port + 2)) {
        return port;
      }
    }
    throw new IllegalStateException("There are no free ports between 7000 and 9000.");
  }

  static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 0, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }
}
