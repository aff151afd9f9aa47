import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Reads partition 0 of a topic from its beginning with a `client.rack`. Arguments: bootstrap, topic, record count, rack. Prints the
 * preferred read replica (KIP-392), or -1 for the leader, and the last record.
 */
public final class RackConsumer {
    public static void main(String[] args) {
        TopicPartition partition = new TopicPartition(args[1], 0);
        Map<String, Object> config = Map.of("bootstrap.servers", args[0], "client.rack", args[3], "client.id", "rack-consumer",
            "key.deserializer", StringDeserializer.class, "value.deserializer", StringDeserializer.class);
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(config)) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            String last = "";
            for (int left = Integer.parseInt(args[2]); left > 0; ) {
                for (var record : consumer.poll(Duration.ofMillis(200))) {
                    last = record.value();
                    left--;
                }
            }
            Object replica = consumer.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals("preferred-read-replica"))
                .map(metric -> metric.getValue().metricValue())
                .findFirst().orElse("none");
            System.out.println(replica + " " + last);
        }
    }
}
