package dev.ottla;

import androidx.annotation.RecentlyNullable;

/** A group's progress in a partition. An offset, the lag or the member is null if there is none or it is unknown. */
public record GroupPartition(String topic, int partition, @RecentlyNullable Long committedOffset,
    @RecentlyNullable Long endOffset, @RecentlyNullable Long lag, @RecentlyNullable String memberId) {}
