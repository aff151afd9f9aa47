package dev.ottla;

import androidx.annotation.RecentlyNullable;
import java.util.List;

/** The replicas of a partition. The leader is null if there is none. */
public record PartitionState(String topic, int partition, boolean internal, @RecentlyNullable Integer leader,
    List<Integer> replicas, List<Integer> isr) {}
