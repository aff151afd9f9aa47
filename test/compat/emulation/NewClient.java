import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Uses transactions and each group protocol on the topic "orders", and prints one line for each outcome. */
public final class NewClient {
  private static final List<String> TOPICS = List.of("orders");
  private static final Duration POLL = Duration.ofMillis(200);

  private final String bootstrap;

  private NewClient(String bootstrap) {
    this.bootstrap = bootstrap;
  }

  /** The arguments are the bootstrap servers, the value to commit, and the other protocols to try. */
  public static void main(String[] args) throws Exception {
    NewClient client = new NewClient(args[0]);
    client.transact(args[1]);
    for (String protocol : List.of(args).subList(2, args.length)) {
      try {
        if (protocol.equals("share")) {
          client.joinShareGroup();
        } else {
          client.joinConsumerGroup();
        }
        System.out.println(protocol + ": works");
      } catch (KafkaException e) {
        System.out.println(protocol + ": " + e.getClass().getSimpleName());
      }
    }
  }

  private void transact(String value) throws Exception {
    Map<String, Object> producing = config("writer", Map.of("transactional.id", "writer"));
    Map<String, Object> consuming = config("reader", Map.of("group.id", "readers", "enable.auto.commit", false,
        "isolation.level", "read_committed", "auto.offset.reset", "earliest"));
    try (KafkaProducer<String, String> fenced = new KafkaProducer<>(producing);
        KafkaProducer<String, String> producer = new KafkaProducer<>(producing);
        KafkaConsumer<String, String> consumer = new KafkaConsumer<>(consuming);
        Admin admin = Admin.create(config("admin", Map.of()))) {
      fenced.initTransactions();
      begin(fenced, "fenced");
      producer.initTransactions();
      try {
        fenced.commitTransaction();
      } catch (KafkaException e) {
        System.out.println("first producer: " + e.getClass().getSimpleName());
      }
      begin(producer, "aborted");
      producer.abortTransaction();
      begin(producer, value);
      producer.commitTransaction();

      consumer.subscribe(TOPICS);
      List<String> values = new ArrayList<>();
      while (!values.contains(value)) {
        consumer.poll(POLL).forEach(record -> values.add(record.value()));
      }
      System.out.println("read: " + values);
      TopicPartition partition = new TopicPartition(TOPICS.get(0), 0);
      producer.beginTransaction();
      producer.sendOffsetsToTransaction(
          Map.of(partition, new OffsetAndMetadata(consumer.position(partition))), consumer.groupMetadata());
      producer.commitTransaction();
      ConsumerGroupDescription group = admin.describeConsumerGroups(List.of("readers")).all().get().get("readers");
      System.out.println("group: " + group.type() + " " + group.members().size());
    }
  }

  private static void begin(KafkaProducer<String, String> producer, String value) throws Exception {
    producer.beginTransaction();
    producer.send(new ProducerRecord<>(TOPICS.get(0), value)).get();
  }

  private void joinConsumerGroup() {
    Map<String, Object> config =
        config("modern", Map.of("group.id", "readers", "group.protocol", "consumer", "enable.auto.commit", false));
    try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(config)) {
      consumer.subscribe(TOPICS);
      while (consumer.assignment().isEmpty()) {
        consumer.poll(POLL);
      }
    }
  }

  private void joinShareGroup() {
    Map<String, Object> config = config("worker", Map.of("group.id", "workers"));
    try (KafkaShareConsumer<String, String> consumer = new KafkaShareConsumer<>(config);
        KafkaProducer<String, String> producer = new KafkaProducer<>(config("jobs", Map.of()))) {
      consumer.subscribe(List.of("jobs"));
      while (consumer.poll(POLL).isEmpty()) {
        producer.send(new ProducerRecord<>("jobs", "job"));
      }
    }
  }

  private Map<String, Object> config(String clientId, Map<String, Object> own) {
    Map<String, Object> config = new HashMap<>(own);
    config.putAll(Map.of("bootstrap.servers", bootstrap, "client.id", clientId,
        "key.serializer", StringSerializer.class, "value.serializer", StringSerializer.class,
        "key.deserializer", StringDeserializer.class, "value.deserializer", StringDeserializer.class));
    return config;
  }
}
