import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StoreQueryParameters;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.QueryableStoreTypes;

/** The consumers of the Java client, and a GlobalKTable. libraries.ts describes the arguments and the output. */
public final class Consumers {
  private static final long[] OLD_OFFSETS = {2, 0};

  public static void main(String[] args) {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> report(thread.getName(), "error: " + error));
    for (String topic : List.of(args).subList(1, args.length)) {
      String[] parts = topic.split("\\.");
      Properties config = new Properties();
      config.put("bootstrap.servers", args[0]);
      config.put("client.id", parts[2]);
      Runnable read = parts[0].equals("global") ? () -> readTable(config, topic) : () -> read(config, topic, parts);
      new Thread(read, topic).start();
    }
  }

  private static void report(String topic, String text) {
    System.out.println(topic + " " + text);
  }

  private static void read(Properties config, String topic, String[] parts) {
    boolean isAssigned = parts[0].equals("assigned");
    config.put("auto.offset.reset", parts[1]);
    if (!isAssigned) config.put("group.id", topic);
    if (parts[0].equals("kip848")) config.put("group.protocol", "consumer");
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      var partitions = IntStream.range(0, Integer.parseInt(parts[4])).mapToObj(index -> new TopicPartition(topic, index)).toList();
      if (isAssigned) consumer.assign(partitions);
      else consumer.subscribe(List.of(topic));
      if (isAssigned && parts[2].equals("afterwards")) partitions.forEach(each -> consumer.seek(each, OLD_OFFSETS[each.partition() % 2]));
      while (true) consumer.poll(Duration.ofSeconds(1)).forEach(record -> report(topic, record.value()));
    }
  }

  /** Its old position is the one that an earlier run has stored in the working directory. */
  private static void readTable(Properties config, String topic) {
    config.put("application.id", topic);
    config.put("state.dir", "state-" + topic);
    var builder = new StreamsBuilder();
    builder.globalTable(topic, Consumed.with(Serdes.String(), Serdes.String()), Materialized.as("table"));
    var streams = new KafkaStreams(builder.build(), config);
    Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
    streams.start();
    var query = StoreQueryParameters.fromNameAndType("table", QueryableStoreTypes.<String, String>keyValueStore());
    var seen = new HashSet<String>();
    while (true) {
      try (var entries = streams.store(query).all()) {
        entries.forEachRemaining(entry -> {
          if (seen.add(entry.key)) report(topic, entry.value);
        });
      }
      LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
    }
  }
}
