import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

/** Starts the given image with Testcontainers, produces the given value, and prints what a group consumer reads. */
public final class RoundTrip {
    public static void main(String[] args) throws Exception {
        var image = DockerImageName.parse(args[0]);
        if (args[2].equals("ConfluentKafkaContainer")) {
            try (var container = new ConfluentKafkaContainer(image.asCompatibleSubstituteFor("confluentinc/cp-kafka"))) {
                container.start();
                roundTrip(container.getBootstrapServers(), args[1]);
            }
        } else {
            try (var container = new KafkaContainer(image.asCompatibleSubstituteFor("apache/kafka"))) {
                container.start();
                roundTrip(container.getBootstrapServers(), args[1]);
            }
        }
    }

    private static void roundTrip(String bootstrap, String value) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", bootstrap, "group.id", "readers", "auto.offset.reset", "earliest");
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            producer.send(new ProducerRecord<>("orders", value)).get();
            consumer.subscribe(List.of("orders"));
            consumer.poll(Duration.ofMinutes(1)).forEach(record -> System.out.println(record.value()));
        }
    }
}
