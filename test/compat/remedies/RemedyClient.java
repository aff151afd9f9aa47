import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;

/** Takes a risk with the Java client or Streams, and then applies a remedy. remedies.test.ts describes the arguments. */
public final class RemedyClient {
  private static final Serde<String> TEXT = Serdes.String();

  public static void main(String[] args) throws Exception {
    var settings = new Properties();
    settings.put("bootstrap.servers", args[1]);
    settings.put("acks", "1");
    settings.put("auto.offset.reset", args[2].equals("offset-reset-latest") ? "latest" : "earliest");
    Pattern.compile("([\\w.]+)=(\\w+)").matcher(args[3]).results().forEach(m -> settings.put(m.group(1), m.group(2)));
    var keys = List.of(args).subList(4, args.length);
    if (args[0].equals("streams")) {
      runStreams(settings, keys);
    } else if (keys.isEmpty()) {
      settings.put("group.id", "billing");
      var consumer = new KafkaConsumer<>(settings, TEXT.deserializer(), TEXT.deserializer());
      consumer.subscribe(List.of("orders"));
      while (true) {
        consumer.poll(Duration.ofSeconds(1)).forEach(record -> received(record.value()));
      }
    } else {
      try (var producer = new KafkaProducer<>(settings, TEXT.serializer(), TEXT.serializer())) {
        keys.forEach(key -> producer.send(new ProducerRecord<>("orders", key, "")));
      }
    }
  }

  private static void runStreams(Properties settings, List<String> keys) throws InterruptedException {
    settings.put("application.id", "billing");
    settings.put("state.dir", "state");
    var builder = new StreamsBuilder();
    var remaining = new CountDownLatch(Math.max(1, keys.size()));
    if (keys.isEmpty()) {
      builder.stream("orders", Consumed.with(TEXT, TEXT)).foreach((key, value) -> received(value));
    } else {
      builder.stream("keys", Consumed.with(TEXT, TEXT)).peek((key, value) -> remaining.countDown()).to("orders");
    }
    try (var streams = new KafkaStreams(builder.build(), settings)) {
      streams.start();
      remaining.await();
    }
  }

  private static void received(String value) {
    System.out.println(value);
    if (value.equals("end")) {
      Runtime.getRuntime().halt(0);
    }
  }
}
