import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.util.Properties;
import kafka.utils.TestUtils;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.apache.kafka.storage.internals.log.LogManager;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import scala.Option;
import scala.collection.Seq;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;

/** Methods of 4.3.1, implemented with those of 4.4.0 for RelinkTests. The receiver of an instance method is the first parameter. */
public class RemovedMethods {
  public static void clearYammerMetrics() {
    var registry = KafkaYammerMetrics.defaultRegistry();
    registry.allMetrics().keySet().forEach(registry::removeMetric);
  }

  public static ProducerRecord<byte[], byte[]> producerRecordWithExpectedTransactionStatus(
      String topic, Integer partition, String key, String value, boolean willBeCommitted) {
    return TestUtils.producerRecordWithExpectedTransactionStatus(topic, partition, key.getBytes(UTF_8), value.getBytes(UTF_8), willBeCommitted);
  }

  public static int waitUntilLeaderIsElectedOrChangedWithAdmin(ClusterInstance cluster, Admin admin, String topic, int partition, long timeoutMs) {
    return TestUtils.waitUntilLeaderIsElectedOrChangedWithAdmin(admin, topic, partition, timeoutMs, Option.empty(), Option.empty());
  }

  public static Option<UnifiedLog> getLog(LogManager logs, TopicPartition partition, boolean isFuture) {
    return OptionConverters.toScala(logs.getLog(partition, isFuture));
  }

  public static Seq<File> liveLogDirs(LogManager logs) {
    return CollectionConverters.asScala(logs.liveLogDirs()).toList();
  }

  public static Properties groupMetadataTopicConfigs(GroupCoordinator coordinator) {
    Properties configs = new Properties();
    configs.putAll(coordinator.groupMetadataTopicConfigs());
    return configs;
  }
}
