package billing;

import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

/** Copies orders to paid with Kafka Streams. The argument is a form from variants.ts. */
public class StreamsService {
    public static void main(String[] args) {
        Map<String, Object> client = Map.of("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"));
        var settings = new Properties();
        settings.putAll(client);
        settings.put("application.id", "billing");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        if (args[0].equals("exactly-once")) settings.put("processing.guarantee", "exactly_once_v2");

        var builder = new StreamsBuilder();
        var orders = builder.<String, String>stream("orders");
        if (args[0].equals("own-producer")) {
            var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
            orders.foreach((key, value) -> producer.send(new ProducerRecord<>("paid", key, value)));
        } else {
            orders.to("paid");
        }
        new KafkaStreams(builder.build(), settings).start();
    }
}
