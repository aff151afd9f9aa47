package dev.ottla;

/** A group in a list. Its type is {@code classic}, {@code consumer}, {@code share} or {@code streams}. */
public record GroupSummary(String id, String type, String protocolType, String state) {}
