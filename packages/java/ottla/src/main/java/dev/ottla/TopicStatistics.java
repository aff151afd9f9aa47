package dev.ottla;

/** The size of a topic. {@code records} counts offsets, which includes transaction markers. Unknown values are null. */
public record TopicStatistics(String name, String id, boolean internal, int partitionCount, int replicas,
    String cleanupPolicy, long records, Long bytes, Long endOffsetSum, int underReplicated, int leaderless) {}
