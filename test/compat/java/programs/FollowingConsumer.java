import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Prints the records of a topic as a member of a KIP-848 group, until it is stopped. Arguments: bootstrap, topic, group. Like most
 * applications, it exits on the first exception.
 */
public final class FollowingConsumer {
    public static void main(String[] args) {
        Map<String, Object> config = Map.of("bootstrap.servers", args[0], "group.id", args[2], "group.protocol", "consumer",
            "auto.offset.reset", "earliest", "auto.commit.interval.ms", "200",
            "key.deserializer", StringDeserializer.class, "value.deserializer", StringDeserializer.class);
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(config)) {
            consumer.subscribe(List.of(args[1]));
            while (true) {
                for (var record : consumer.poll(Duration.ofMillis(200))) System.out.println("read " + record.value());
            }
        }
    }
}
