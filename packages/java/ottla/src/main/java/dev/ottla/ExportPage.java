package dev.ottla;

import java.util.List;

/** A page of whole records as JSON Lines, newest first. The other fields are those of a {@link RecordPage}. */
public record ExportPage(
    String lines, int count, String cursor, long scanned, long remaining, List<Integer> unavailable) {}
