import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** Adds the calls of AdminClient, which release 0.10.2 lacks. */
public class OldClientWithAdmin {
  public static void main(String[] args) throws Exception {
    OldClient.main(args);
    if (!args[1].equals("admin")) return;
    String topic = args[2];
    try (var admin = AdminClient.create(OldClient.configOf(args[0]))) {
      admin.createTopics(List.of(new NewTopic("created", 1, (short) 1))).all().get();
      admin.createPartitions(Map.of("created", NewPartitions.increaseTo(2))).all().get();
      var created = new ConfigResource(ConfigResource.Type.TOPIC, "created");
      admin.alterConfigs(Map.of(created, new Config(List.of(new ConfigEntry("retention.ms", "5000"))))).all().get();
      admin.deleteTopics(List.of("doomed")).all().get();
      var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
      System.out.println("retention " + admin.describeConfigs(List.of(resource)).all().get().get(resource).get("retention.ms").value());
      var directory = admin.describeLogDirs(List.of(1)).all().get().get(1).values().iterator().next();
      System.out.println("stored " + (directory.replicaInfos.get(new TopicPartition(topic, 0)).size > 0));
    }
  }
}
