import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Creates or waits for topics of 100 partitions each. Arguments: bootstrap, `create` or `wait`, partitions. Prints the milliseconds
 * until all partitions have a leader, and then the milliseconds to describe them all once.
 */
public final class PartitionsProgram {
    private static final int PARTITIONS_PER_TOPIC = 100;

    public static void main(String[] args) throws Exception {
        int partitions = Integer.parseInt(args[2]);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", args[0], "default.api.timeout.ms", "300000",
            "request.timeout.ms", "300000"))) {
            admin.describeCluster().nodes().get();
            long start = System.nanoTime();
            if (args[1].equals("create")) {
                for (int topic = 0; topic < partitions / PARTITIONS_PER_TOPIC; topic++) {
                    create(admin, new NewTopic("many-" + topic, Optional.of(PARTITIONS_PER_TOPIC), Optional.empty()));
                }
            }
            while (leaders(admin, partitions) < partitions) Thread.sleep(20);
            long ready = System.nanoTime();
            leaders(admin, partitions);
            System.out.printf("%d %d%n", (ready - start) / 1_000_000, (System.nanoTime() - ready) / 1_000_000);
        }
    }

    private static void create(Admin admin, NewTopic topic) throws Exception {
        try {
            admin.createTopics(Set.of(topic)).all().get();
        } catch (java.util.concurrent.ExecutionException e) {
            // The client retried, because the controller that created the topic failed before it could respond.
            if (!(e.getCause() instanceof TopicExistsException)) throw e;
        }
    }

    private static int leaders(Admin admin, int partitions) throws Exception {
        List<String> names = java.util.stream.IntStream.range(0, partitions / PARTITIONS_PER_TOPIC)
            .mapToObj(topic -> "many-" + topic).toList();
        try {
            int leaders = 0;
            for (TopicDescription topic : admin.describeTopics(names).allTopicNames().get().values()) {
                leaders += (int) topic.partitions().stream().filter(p -> p.leader() != null && !p.leader().isEmpty()).count();
            }
            return leaders;
        } catch (java.util.concurrent.ExecutionException e) {
            if (e.getCause() instanceof RetriableException || e.getCause() instanceof UnknownTopicOrPartitionException) return 0;
            throw e;
        }
    }
}
