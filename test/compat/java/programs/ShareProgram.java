// The official share consumer. It is run as `ShareProgram <bootstrap> <topic> <scenario>...`, and prints one line per result.
// The topic must hold records, and each scenario needs a group of its name with share.auto.offset.reset=earliest.

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;

public final class ShareProgram {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Map<String, Object> EXPLICIT = Map.of("share.acknowledgement.mode", "explicit");
    private static String bootstrap;
    private static String topic;

    public static void main(String[] args) throws Exception {
        bootstrap = args[0];
        topic = args[1];
        for (int index = 2; index < args.length; index++) {
            switch (args[index]) {
                case "implicit" -> implicit();
                case "explicit" -> explicit();
                case "renew" -> renew();
                case "limit" -> limit();
                case "failover" -> failover();
                default -> throw new IllegalArgumentException("unknown scenario " + args[index]);
            }
        }
    }

    private static KafkaShareConsumer<String, String> consumer(String group, Map<String, Object> more) {
        Map<String, Object> configs = new HashMap<>(more);
        configs.put("bootstrap.servers", bootstrap);
        configs.put("group.id", group);
        configs.put("fetch.max.wait.ms", 100);
        var consumer = new KafkaShareConsumer<>(configs, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    /** Polls until there are records, and prints each as offset#deliveryCount. */
    private static ConsumerRecords<String, String> next(String label, KafkaShareConsumer<String, String> consumer) {
        ConsumerRecords<String, String> records;
        do records = consumer.poll(POLL);
        while (records.isEmpty());
        List<String> seen = new ArrayList<>();
        for (var record : records) seen.add(record.offset() + "#" + record.deliveryCount().orElseThrow());
        System.out.println(label + " " + String.join(" ", seen));
        return records;
    }

    private static void commit(KafkaShareConsumer<String, String> consumer) {
        for (Optional<KafkaException> failure : consumer.commitSync().values()) {
            if (failure.isPresent()) throw failure.get();
        }
    }

    /** The first consumer closes without a commit, so its records go to the second. */
    private static void implicit() {
        try (var consumer = consumer("implicit", Map.of())) {
            next("implicit", consumer);
        }
        try (var consumer = consumer("implicit", Map.of())) {
            next("implicit", consumer);
            commit(consumer);
        }
    }

    /** Rejects offset 0, and releases offset 1 until it reaches the delivery limit. */
    private static void explicit() {
        try (var consumer = consumer("explicit", EXPLICIT)) {
            for (int delivery = 0; delivery < 5; delivery++) {
                for (var record : next("explicit", consumer)) {
                    if (record.offset() == 0) consumer.acknowledge(record, AcknowledgeType.REJECT);
                    else consumer.acknowledge(record, record.offset() == 1 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
                }
            }
            commit(consumer);
        }
    }

    /** Renews offset 0 with a commit and then with a poll. A renewed record is returned again with the same count. */
    private static void renew() {
        try (var consumer = consumer("renew", EXPLICIT)) {
            for (int round = 0; round < 3; round++) {
                for (var record : next("renew", consumer)) {
                    consumer.acknowledge(record, record.offset() == 0 && round < 2 ? AcknowledgeType.RENEW : AcknowledgeType.ACCEPT);
                }
                if (round != 1) commit(consumer);
            }
        }
    }

    private static void limit() {
        try (var consumer = consumer("limit", Map.of("share.acquire.mode", "record_limit", "max.poll.records", 3))) {
            next("limit", consumer);
            next("limit", consumer);
            commit(consumer);
        }
    }

    /** Runs until it is stopped. It prints the value of each record that it receives, and of each that it has committed. */
    private static void failover() throws InterruptedException {
        Map<String, Object> configs = new HashMap<>(EXPLICIT);
        configs.putAll(Map.of("share.acquire.mode", "record_limit", "max.poll.records", 10, "reconnect.backoff.max.ms", 200));
        try (var consumer = consumer("failover", configs)) {
            while (true) {
                ConsumerRecords<String, String> records = consumer.poll(POLL);
                for (ConsumerRecord<String, String> record : records) {
                    System.out.println("received " + record.value());
                    consumer.acknowledge(record);
                }
                Thread.sleep(20);
                Set<Integer> committed = new TreeSet<>();
                consumer.commitSync().forEach((partition, failure) -> {
                    if (failure.isEmpty()) committed.add(partition.partition());
                });
                for (var record : records) {
                    if (committed.contains(record.partition())) System.out.println("committed " + record.value());
                }
            }
        }
    }
}
