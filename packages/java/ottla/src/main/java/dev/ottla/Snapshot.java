package dev.ottla;

/** Identifies a saved state of the cluster, which stays in the broker's memory until it is deleted. */
public record Snapshot(String id, int topics, long records, long bytes) {}
