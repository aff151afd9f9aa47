import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;

/** The Java clients of bench/cases/rejoin.ts. Arguments: consumer|streams STATE_DIR BOOTSTRAP TOPIC. */
public class RejoinProgram {
    public static void main(String[] args) {
        String topic = args[3];
        Properties properties = new Properties();
        properties.put("bootstrap.servers", args[2]);
        if (args[0].equals("streams")) {
            properties.put("application.id", topic);
            properties.put("state.dir", args[1]);
            StreamsBuilder builder = new StreamsBuilder();
            builder.stream(topic, Consumed.with(Serdes.String(), Serdes.String()))
                .foreach((key, value) -> System.out.println(value));
            new KafkaStreams(builder.build(), properties).start();
            return;
        }
        properties.put("group.id", topic);
        properties.put("auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (true) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> System.out.println(record.value()));
            }
        }
    }
}
