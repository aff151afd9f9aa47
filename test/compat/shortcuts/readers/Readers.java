import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** The readers of the Java client. libraries.ts describes the arguments and the output. */
public final class Readers {
  public static void main(String[] args) {
    for (String name : List.of(args).subList(1, args.length)) {
      new Thread(() -> read(args[0], name)).start();
    }
  }

  private static void read(String address, String name) {
    String way = name.split(":")[0];
    String topic = name.split(":")[1];
    Properties config = new Properties();
    config.put("bootstrap.servers", address);
    config.put("client.id", "app");
    config.put("auto.offset.reset", "earliest");
    config.put("auto.commit.interval.ms", 500);
    config.put("fetch.max.wait.ms", 3000);
    if (!way.equals("assigned")) config.put("group.id", topic);
    if (way.equals("kip848")) config.put("group.protocol", "consumer");
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      if (way.equals("assigned")) consumer.assign(List.of(new TopicPartition(topic, 0)));
      else consumer.subscribe(List.of(topic));
      while (true) {
        consumer.poll(Duration.ofSeconds(1)).forEach(record -> System.out.println(name + " " + record.value()));
      }
    } catch (RuntimeException error) {
      System.out.println(name + " error: " + error);
    }
  }
}
