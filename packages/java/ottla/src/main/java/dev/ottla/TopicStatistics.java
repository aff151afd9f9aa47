package dev.ottla;

import androidx.annotation.RecentlyNullable;

/** The size of a topic. {@code records} counts offsets, which includes transaction markers. Unknown values are null. */
public record TopicStatistics(String name, String id, boolean internal, int partitionCount, int replicas,
    @RecentlyNullable String cleanupPolicy, long records, @RecentlyNullable Long bytes,
    @RecentlyNullable Long endOffsetSum, int underReplicated, int leaderless) {}
