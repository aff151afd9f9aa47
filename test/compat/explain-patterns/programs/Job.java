import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A job that handles five orders. ../stage.ts describes the argument and the output. */
public final class Job {
    private Job() {}

    public static void main(String[] args) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"),
                "group.id", "billing",
                "group.protocol", args[0].equals("incremental-job") ? "consumer" : "classic",
                "auto.offset.reset", "earliest",
                "max.poll.records", 1);
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            if (args[0].equals("assigning-job")) consumer.assign(List.of(new TopicPartition("orders", 0)));
            else consumer.subscribe(List.of("orders"));
            for (int count = 0; count < 5; ) {
                for (var order : consumer.poll(Duration.ofSeconds(1))) {
                    System.out.println("handled " + order.key());
                    count++;
                }
            }
        }
    }
}
