// The programs of the Java client. libraries.ts describes the input and the output.

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Programs {
    private final Map<String, Object> config = new HashMap<>();
    private final String topic;
    private final int retries;
    private Admin admin;

    Programs(List<String> words) {
        config.put("bootstrap.servers", words.get(0));
        topic = words.get(1);
        retries = Integer.parseInt(words.get(2));
    }

    public static void main(String[] args) {
        for (var input = new Scanner(System.in); input.hasNextLine(); ) {
            var words = List.of(input.nextLine().split(" "));
            new Thread(() -> System.out.println(words.get(1) + "\t" + new Programs(words).run(words.subList(3, words.size())))).start();
        }
    }

    String run(List<String> steps) {
        try {
            for (var step : steps) {
                try {
                    perform(step);
                } catch (Exception error) {
                    return step + ": " + (error.getCause() == null ? error : error.getCause()).getClass().getSimpleName();
                }
            }
            return "ok";
        } finally {
            if (admin != null) admin.close();
        }
    }

    void perform(String step) throws Exception {
        switch (step) {
            case "create" -> {
                admin = Admin.create(config);
                admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
            }
            case "describe" -> call(() -> admin.describeTopics(List.of(topic)).allTopicNames().get());
            case "write", "idempotent" -> {
                try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
                    call(() -> producer.send(new ProducerRecord<>(topic, "a")).get());
                }
            }
            case "transaction" -> {
                config.put("transactional.id", topic);
                try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
                    producer.initTransactions();
                    producer.beginTransaction();
                    producer.send(new ProducerRecord<>(topic, "a"));
                    producer.commitTransaction();
                }
            }
            case "join" -> {
                config.put("group.id", topic);
                try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
                    consumer.subscribe(List.of(topic));
                    while (consumer.assignment().isEmpty()) consumer.poll(Duration.ofMillis(100));
                }
            }
            default -> throw new IllegalArgumentException(step);
        }
    }

    Object call(Callable<?> action) throws Exception {
        for (int left = retries; ; left--) {
            try {
                return action.call();
            } catch (ExecutionException error) {
                if (left == 0 || !(error.getCause() instanceof RetriableException)) throw error;
                Thread.sleep(250);
            }
        }
    }
}
