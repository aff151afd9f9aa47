import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Sends a record for each input line `topic partition value`, without waiting for earlier ones. Each topic has its own producer.
 * The arguments are settings, as `name=value`. With a transactional ID, all records form one transaction, which the end of the input
 * commits. Prints topic, partition, offset and value for each acknowledged record, and exits with 1 if a record fails.
 */
public final class ScriptedProducers {
    public static void main(String[] args) throws Exception {
        Map<String, Object> settings = new HashMap<>();
        for (String setting : args) settings.put(setting.split("=")[0], setting.split("=")[1]);
        boolean isTransactional = settings.containsKey("transactional.id");

        Map<String, KafkaProducer<String, String>> producers = new HashMap<>();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ");
            send(producers.computeIfAbsent(words[0], topic -> producer(settings, isTransactional)),
                new ProducerRecord<>(words[0], Integer.parseInt(words[1]), null, words[2]));
        }

        for (KafkaProducer<String, String> producer : producers.values()) {
            producer.flush();
            if (isTransactional) producer.commitTransaction();
            producer.close();
        }
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> settings, boolean isTransactional) {
        KafkaProducer<String, String> producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        if (isTransactional) {
            producer.initTransactions();
            producer.beginTransaction();
        }
        return producer;
    }

    private static void send(KafkaProducer<String, String> producer, ProducerRecord<String, String> record) {
        producer.send(record, (written, error) -> {
            if (error != null) {
                System.err.println("failed: " + record.value() + ": " + error);
                System.exit(1);
            }
            System.out.println(written.topic() + ' ' + written.partition() + ' ' + written.offset() + ' ' + record.value());
        });
    }
}
