package dev.ottla;

/** A topic in a list. {@code replicas} is its replication factor. */
public record TopicSummary(String name, boolean internal, int partitionCount, int replicas) {}
