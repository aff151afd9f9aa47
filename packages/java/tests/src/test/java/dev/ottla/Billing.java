package dev.ottla;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** An application that copies "orders" to "paid" at least once. It has its own JVM, so that a test can kill it. */
final class Billing implements AutoCloseable {
  private final ProcessBuilder command;
  private volatile Process process;

  Billing(Ottla kafka) throws IOException {
    command = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", System.getProperty("java.class.path"),
        Billing.class.getName(), kafka.bootstrapServers())
        .redirectOutput(ProcessBuilder.Redirect.DISCARD).redirectError(ProcessBuilder.Redirect.INHERIT);
    process = command.start();
  }

  void killAndRestart() throws IOException {
    close();
    process = command.start();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }

  public static void main(String[] args) throws ExecutionException, InterruptedException {
    Map<String, Object> settings = Map.of("bootstrap.servers", args[0], "client.id", "billing", "group.id", "billing",
        "auto.offset.reset", "earliest", "enable.auto.commit", false, "max.poll.records", 1);
    ProcessHandle test = ProcessHandle.current().parent().orElseThrow();
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      consumer.subscribe(List.of("orders"));
      while (test.isAlive()) {
        for (ConsumerRecord<String, String> order : consumer.poll(Duration.ofSeconds(1))) {
          producer.send(new ProducerRecord<>("paid", order.key(), order.value())).get();
          consumer.commitSync();
        }
      }
    }
  }
}
