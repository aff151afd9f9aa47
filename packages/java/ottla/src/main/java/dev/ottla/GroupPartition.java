package dev.ottla;

/** A group's progress in a partition. An offset, the lag or the member is null if there is none or it is unknown. */
public record GroupPartition(
    String topic, int partition, Long committedOffset, Long endOffset, Long lag, String memberId) {}
