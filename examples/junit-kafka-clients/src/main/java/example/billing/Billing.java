package example.billing;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Reads the net amounts of orders in cents, and writes an invoice with the tax for each, exactly once. */
public final class Billing implements Runnable {
  private static final int TAX_PERCENT = 20;

  private final KafkaConsumer<String, String> consumer;
  private final KafkaProducer<String, String> producer;

  /** Takes the settings that any Kafka client needs to connect, such as {@code bootstrap.servers}. */
  public Billing(Map<String, Object> connection) {
    Map<String, Object> reading = new HashMap<>(connection);
    reading.put("group.id", "billing");
    reading.put("auto.offset.reset", "earliest");
    reading.put("enable.auto.commit", false);
    consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer());

    Map<String, Object> writing = new HashMap<>(connection);
    writing.put("transactional.id", "billing");
    producer = new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer());
  }

  /** Runs the service against the bootstrap servers in the first argument. */
  public static void main(String[] arguments) {
    new Billing(Map.of("bootstrap.servers", arguments[0])).run();
  }

  /** Processes orders until {@link #stop()} is called. */
  @Override
  public void run() {
    try (consumer; producer) {
      producer.initTransactions();
      consumer.subscribe(List.of("orders"));
      while (true) {
        process(consumer.poll(Duration.ofSeconds(1)));
      }
    } catch (WakeupException ignored) {
      // This is how stop() ends the loop.
    }
  }

  /** Makes {@link #run()} return. Any thread may call it. */
  public void stop() {
    consumer.wakeup();
  }

  private void process(ConsumerRecords<String, String> orders) {
    if (!orders.isEmpty()) {
      producer.beginTransaction();
      orders.forEach(order -> producer.send(resultOf(order)));
      producer.sendOffsetsToTransaction(orders.nextOffsets(), consumer.groupMetadata());
      producer.commitTransaction();
    }
  }

  private static ProducerRecord<String, String> resultOf(ConsumerRecord<String, String> order) {
    try {
      long net = Long.parseLong(order.value());
      return new ProducerRecord<>("invoices", order.key(), Long.toString(net + net * TAX_PERCENT / 100));
    } catch (NumberFormatException e) {
      return new ProducerRecord<>("rejected-orders", order.key(), order.value());
    }
  }
}
