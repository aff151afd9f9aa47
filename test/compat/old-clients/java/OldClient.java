import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The commands of programs.ts, with the calls that release 0.10.2 has. */
public class OldClient {
  public static void main(String[] args) throws Exception {
    Properties config = configOf(args[0]);
    switch (args[1]) {
      case "produce" -> produce(config, args[2], args[3].split(","), Integer.parseInt(args[4]));
      case "consume" -> consume(config, args[2], args[3], Integer.parseInt(args[4]));
      default -> admin(config, args[2], args[3]);
    }
  }

  static Properties configOf(String bootstrap) {
    Properties config = new Properties();
    config.put("bootstrap.servers", bootstrap);
    config.put("client.id", "old");
    String password = System.getenv("ALICE_PASSWORD");
    if (password != null) {
      config.put("security.protocol", "SASL_PLAINTEXT");
      config.put("sasl.mechanism", "PLAIN");
      config.put("sasl.jaas.config", "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"alice\" password=\"" + password + "\";");
    }
    return config;
  }

  static void produce(Properties config, String topic, String[] codecs, int count) throws Exception {
    config.put("acks", "all");
    config.put("linger.ms", "1000");
    for (String codec : codecs) {
      config.put("compression.type", codec);
      try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
        List<Future<?>> sent = new ArrayList<>();
        for (int index = 0; index < count; index++) {
          String key = codec + "-" + index;
          sent.add(producer.send(new ProducerRecord<>(topic, key, key.repeat(20))));
        }
        producer.flush();
        for (Future<?> each : sent) each.get();
      }
    }
  }

  static KafkaConsumer<String, String> consumerOf(Properties config, String group) {
    config.put("group.id", group);
    config.put("auto.offset.reset", "earliest");
    config.put("enable.auto.commit", "false");
    config.put("fetch.max.wait.ms", "50");
    return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
  }

  static void consume(Properties config, String topic, String group, int count) {
    try (var consumer = consumerOf(config, group)) {
      consumer.subscribe(List.of(topic));
      for (int seen = 0; seen < count; ) {
        for (var record : consumer.poll(100)) {
          System.out.println(record.partition() + " " + record.offset() + " " + record.key() + " " + record.value());
          seen++;
        }
      }
      consumer.commitSync();
    }
  }

  static void admin(Properties config, String topic, String group) {
    try (var consumer = consumerOf(config, group)) {
      var partition = new TopicPartition(topic, 0);
      System.out.println("partitions " + consumer.listTopics().get(topic).size());
      System.out.println("end " + consumer.endOffsets(List.of(partition)).get(partition));
      System.out.println("committed " + consumer.committed(partition).offset());
      System.out.println("first " + consumer.offsetsForTimes(Map.of(partition, 1L)).get(partition).offset());
    }
  }
}
