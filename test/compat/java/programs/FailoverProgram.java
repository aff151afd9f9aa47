import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Kills a node and measures how long the cluster is unavailable. Arguments: bootstrap, mode, and `node=process,…` for all nodes. Mode
 * `controller` kills the active controller and waits until a topic is created. `leader` kills a partition leader that is not the active
 * controller and waits until a record is acknowledged. `both` does the same with a node that has both roles. Prints the milliseconds
 * and the killed node.
 */
public final class FailoverProgram {
    private static final int RECORDS_BEFORE = 100;
    /** A replica this close to the leader's log end offset counts as caught up. */
    private static final int RECORDS_BEHIND_MAX = 10;
    private static final int POLL_MS = 20;

    public static void main(String[] args) throws Exception {
        Map<Integer, Long> processes = new LinkedHashMap<>();
        for (String each : args[2].split(",")) {
            processes.put(Integer.parseInt(each.split("=")[0]), Long.parseLong(each.split("=")[1]));
        }
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", args[0]))) {
            int controller = settle(admin, processes.size());
            int victim = args[1].equals("leader")
                ? processes.keySet().stream().filter(node -> node != controller).findFirst().orElseThrow()
                : controller;
            String topic = args[1] + "-" + processes.get(victim);
            double milliseconds = args[1].equals("controller")
                ? untilCreated(admin, topic, victim, processes)
                : untilAcknowledged(admin, args[0], topic, victim, processes);
            System.out.printf("%.1f %d%n", milliseconds, victim);
        }
    }

    /** Waits until all nodes are serving and caught up, and returns the active controller. */
    private static int settle(Admin admin, int nodes) throws Exception {
        for (;; Thread.sleep(POLL_MS)) {
            try {
                QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
                long end = quorum.voters().stream().mapToLong(QuorumInfo.ReplicaState::logEndOffset).max().orElseThrow();
                boolean follow = quorum.voters().stream().allMatch(voter -> voter.logEndOffset() >= end - RECORDS_BEHIND_MAX);
                int brokers = admin.describeCluster().nodes().get().size();
                if (follow && quorum.voters().size() == nodes && brokers == nodes) return quorum.leaderId();
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof RetriableException)) throw e;
            }
        }
    }

    private static double untilCreated(Admin admin, String topic, int victim, Map<Integer, Long> processes) throws Exception {
        // The replicas are on the other nodes, because a topic with a dead leader would wait for a new one.
        List<Integer> replicas = processes.keySet().stream().filter(node -> node != victim).toList();
        create(admin, topic + "-before", replicas);
        long start = kill(processes.get(victim));
        for (;; Thread.sleep(POLL_MS)) {
            try {
                create(admin, topic + "-after", replicas);
                return since(start);
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof RetriableException)) throw e;
            }
        }
    }

    private static double untilAcknowledged(Admin admin, String bootstrap, String topic, int victim, Map<Integer, Long> processes)
            throws Exception {
        List<Integer> replicas = new ArrayList<>(processes.keySet());
        replicas.remove((Integer) victim);
        replicas.add(0, victim);
        create(admin, topic, replicas);
        for (;; Thread.sleep(POLL_MS)) {
            try {
                TopicPartitionInfo partition = admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().get(0);
                if (partition.isr().size() < replicas.size()) continue;
                if (partition.leader().id() == victim) break;
                // On an overloaded machine, brokers can lose their leadership.
                admin.electLeaders(ElectionType.PREFERRED, Set.of(new TopicPartition(topic, 0))).partitions().get();
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof RetriableException)) throw e;
            }
        }
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(Map.of("bootstrap.servers", bootstrap, "acks", "all"),
                new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < RECORDS_BEFORE; i++) producer.send(new ProducerRecord<>(topic, new byte[100])).get();
            long start = kill(processes.get(victim));
            producer.send(new ProducerRecord<>(topic, new byte[100])).get();
            return since(start);
        }
    }

    private static void create(Admin admin, String topic, List<Integer> replicas) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, Map.of(0, replicas)))).all().get();
    }

    /** Kills the process as `kill -9` does, and returns the time of the kill. */
    private static long kill(long process) throws Exception {
        ProcessHandle handle = ProcessHandle.of(process).orElseThrow();
        long now = System.nanoTime();
        if (!handle.destroyForcibly()) throw new IllegalStateException("process " + process + " cannot be killed");
        return now;
    }

    private static double since(long start) {
        return (System.nanoTime() - start) / 1e6;
    }
}
