package example.payments;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes a payment for each order, with the Java client. The argument names the variant. */
public record Payments(Consumer<String, String> consumer, Producer<String, String> producer) {
    private interface Handler {
        void handle(Payments service, ConsumerRecords<String, String> orders) throws ExecutionException, InterruptedException;
    }

    private record Variant(Map<String, Object> settings, Handler handler) {}

    private static final Map<String, Variant> VARIANTS = Map.of(
        "at-least-once", new Variant(Map.of(), Payments::sendThenCommit),
        "transactional", new Variant(Map.of("transactional.id", "billing-1"), Payments::transact),
        "commit-first", new Variant(Map.of(), Payments::commitThenSend),
        "ignored-send", new Variant(Map.of("retries", 0), Payments::ignoreFailures),
        // Bug: the producer still retries, and the broker cannot recognize a retry.
        "no-idempotence", new Variant(Map.of("enable.idempotence", false), Payments::sendThenCommit),
        "offsets-outside", new Variant(Map.of("transactional.id", "billing-1"), Payments::transactThenCommit));

    private void sendThenCommit(ConsumerRecords<String, String> orders) throws ExecutionException, InterruptedException {
        for (var result : send(orders)) result.get();
        consumer.commitSync();
    }

    private void transact(ConsumerRecords<String, String> orders) {
        producer.beginTransaction();
        send(orders);
        producer.sendOffsetsToTransaction(orders.nextOffsets(), consumer.groupMetadata());
        producer.commitTransaction();
    }

    /** Bug: a crash after the commit loses the batch. */
    private void commitThenSend(ConsumerRecords<String, String> orders) throws ExecutionException, InterruptedException {
        consumer.commitSync();
        for (var result : send(orders)) result.get();
    }

    /** Bug: flush() does not throw if a send has failed, so the offsets are committed anyway. */
    private void ignoreFailures(ConsumerRecords<String, String> orders) {
        send(orders);
        producer.flush();
        consumer.commitSync();
    }

    /** Bug: a crash between the two commits repeats the batch. */
    private void transactThenCommit(ConsumerRecords<String, String> orders) {
        producer.beginTransaction();
        send(orders);
        producer.commitTransaction();
        consumer.commitSync();
    }

    private List<Future<?>> send(ConsumerRecords<String, String> orders) {
        List<Future<?>> results = new ArrayList<>();
        for (var order : orders) {
            String topic = order.value() != null && order.value().matches("\\d+") ? "paid" : "orders.dlq";
            results.add(producer.send(new ProducerRecord<>(topic, order.key(), UUID.randomUUID() + " " + order.value())));
        }
        return results;
    }

    private static Map<String, Object> config(Map<String, Object> settings) {
        var config = new HashMap<>(settings);
        config.put("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"));
        config.put("client.id", "payments");
        return config;
    }

    /** Handles orders until something fails. */
    private static void serve(Variant variant) throws ExecutionException, InterruptedException {
        var group = config(Map.of("group.id", "billing", "auto.offset.reset", "earliest", "enable.auto.commit", false));
        try (var producer = new KafkaProducer<>(config(variant.settings()), new StringSerializer(), new StringSerializer());
             var consumer = new KafkaConsumer<>(group, new StringDeserializer(), new StringDeserializer())) {
            if (variant.settings().containsKey("transactional.id")) producer.initTransactions();
            consumer.subscribe(List.of("orders"));
            var service = new Payments(consumer, producer);
            while (true) {
                var orders = consumer.poll(Duration.ofSeconds(1));
                if (!orders.isEmpty()) variant.handler().handle(service, orders);
            }
        }
    }

    public static void main(String[] args) throws InterruptedException {
        if (args.length != 1 || !VARIANTS.containsKey(args[0])) {
            throw new IllegalArgumentException("Name one of the variants: " + new TreeSet<>(VARIANTS.keySet()));
        }
        while (true) {
            try {
                serve(VARIANTS.get(args[0]));
            } catch (KafkaException | ExecutionException failure) {
                System.err.println("Resuming from the committed offsets after: " + failure);
                Thread.sleep(100);
            }
        }
    }
}
