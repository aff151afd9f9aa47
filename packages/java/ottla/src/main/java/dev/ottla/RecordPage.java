package dev.ottla;

import java.util.List;

/**
 * A page of records, newest first. A page with a cursor may be short or empty, because a call has a time limit.
 *
 * @param position the end of the topic, for a {@link TailQuery}
 * @param cursor continues with older records, or is null if there are none
 * @param unavailable the partitions without a reachable leader
 */
public record RecordPage(List<BrowsedRecord> records, String position, String cursor, long scanned, long remaining,
    List<Integer> unavailable) {}
