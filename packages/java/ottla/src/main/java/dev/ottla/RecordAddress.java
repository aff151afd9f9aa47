package dev.ottla;

/** A place in a topic. */
public record RecordAddress(int partition, long offset) {}
