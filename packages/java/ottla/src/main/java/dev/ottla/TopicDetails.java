package dev.ottla;

import androidx.annotation.RecentlyNullable;
import java.util.List;
import java.util.Map;

/** A topic with its partitions, and the settings that are set on the topic itself. */
public record TopicDetails(String name, boolean internal, int partitionCount, int replicas, String id,
    List<Partition> partitions, Map<String, String> configs) {
  /**
   * The leader and the offsets are null if the partition has no leader. The offsets are also null if a new leader has
   * withheld the end offset for two seconds, as below {@code min.insync.replicas}.
   */
  public record Partition(int partition, @RecentlyNullable Integer leader, List<Integer> replicas, List<Integer> isr,
      @RecentlyNullable Long startOffset, @RecentlyNullable Long endOffset) {}
}
