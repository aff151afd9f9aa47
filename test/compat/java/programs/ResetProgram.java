// Producers and consumers that stay connected while test/compat/control-api/reset.test.ts resets the broker. That file describes the commands.

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class ResetProgram {
    static volatile String connectedTo;
    static KafkaProducer<String, String> idempotent;
    static KafkaProducer<String, String> transactional;

    public static void main(String[] args) throws Exception {
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ");
            try {
                run(words[0], words.length > 1 ? words[1] : null);
                System.out.println("done");
            } catch (Exception error) {
                System.out.println("failed " + error);
            }
        }
        Runtime.getRuntime().halt(0);
    }

    static void run(String command, String argument) throws Exception {
        switch (command) {
            case "connect" -> connect(argument);
            case "disconnect" -> {
                connectedTo = null;
                idempotent.close(Duration.ZERO);
                transactional.close(Duration.ZERO);
            }
            case "send" -> idempotent.send(new ProducerRecord<>("events", argument, argument)).get();
            case "begin" -> transactional.beginTransaction();
            case "add" -> transactional.send(new ProducerRecord<>("events", argument, argument)).get();
            case "commit" -> transactional.commitTransaction();
            case "abort" -> transactional.abortTransaction();
            default -> throw new IllegalArgumentException(command);
        }
    }

    static void connect(String servers) {
        connectedTo = servers;
        for (String protocol : List.of("classic", "consumer")) new Thread(() -> consume(servers, protocol)).start();
        var config = new HashMap<String, Object>(Map.of("bootstrap.servers", servers, "linger.ms", 0, "retry.backoff.ms", 10));
        idempotent = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        config.putAll(Map.of("transactional.id", "java", "transaction.timeout.ms", 600_000));
        transactional = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        transactional.initTransactions();
    }

    static void consume(String servers, String protocol) {
        String name = "java-" + protocol;
        Map<String, Object> config = Map.of(
            "bootstrap.servers", servers, "group.id", name, "client.id", name, "group.protocol", protocol,
            "auto.offset.reset", "latest", "isolation.level", "read_committed", "fetch.max.wait.ms", 100,
            "auto.commit.interval.ms", 200);
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("events"));
            while (servers.equals(connectedTo)) {
                for (var record : consumer.poll(Duration.ofMillis(100))) System.out.println("record " + name + " " + record.value());
            }
        } catch (Exception error) {
            if (servers.equals(connectedTo)) System.out.println("record " + name + " " + error);
        }
    }
}
