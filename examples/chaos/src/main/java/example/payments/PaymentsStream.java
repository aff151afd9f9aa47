package example.payments;

import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;

/** Writes a payment for each order, with Kafka Streams. */
public final class PaymentsStream {
    private PaymentsStream() {}

    public static void main(String[] args) {
        var text = Serdes.String();
        var builder = new StreamsBuilder();
        builder.stream("orders", Consumed.with(text, text))
            .mapValues(amount -> UUID.randomUUID() + " " + amount)
            .to((key, payment, context) -> payment.matches("\\S+ \\d+") ? "paid" : "orders.dlq", Produced.with(text, text));
        var config = new StreamsConfig(Map.of(
            "bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"),
            "application.id", "billing",
            "processing.guarantee", "exactly_once_v2"));
        new KafkaStreams(builder.build(), config).start();
    }
}
