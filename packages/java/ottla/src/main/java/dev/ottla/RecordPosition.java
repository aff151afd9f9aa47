package dev.ottla;

/** Where a record was stored. The timestamp is in milliseconds since the epoch. */
public record RecordPosition(String topic, int partition, long offset, long timestamp) {}
