package dev.ottla;

import androidx.annotation.RecentlyNullable;
import java.util.List;
import java.util.Map;

/** A topic with its partitions, and the settings that are set on the topic itself. */
public record TopicDetails(String name, boolean internal, int partitionCount, int replicas, String id,
    List<Partition> partitions, Map<String, String> configs) {
  /** The leader and the offsets are null if the partition has no leader. */
  public record Partition(int partition, @RecentlyNullable Integer leader, List<Integer> replicas, List<Integer> isr,
      @RecentlyNullable Long startOffset, @RecentlyNullable Long endOffset) {}
}
