package dev.ottla;

import java.util.List;

/** The replicas of a partition. The leader is null if there is none. */
public record PartitionState(
    String topic, int partition, boolean internal, Integer leader, List<Integer> replicas, List<Integer> isr) {}
