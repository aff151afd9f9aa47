package dev.ottla;

import androidx.annotation.RecentlyNullable;
import java.util.List;

/**
 * A page of records. A page with a cursor may be short or empty, because a call has a time limit.
 *
 * @param position the end of the topic, for a {@link TailQuery}
 * @param cursor continues with the next page, or is null after the last
 * @param unavailable the partitions without a reachable leader
 * @param failures the records of this call on which the filter failed, or null without a filter
 */
public record RecordPage(List<BrowsedRecord> records, String position, @RecentlyNullable String cursor, long scanned,
    long remaining, List<Integer> unavailable, @RecentlyNullable FilterFailures failures) {
  /** Returns the page of a query without a filter. */
  public RecordPage(List<BrowsedRecord> records, String position, String cursor, long scanned, long remaining,
      List<Integer> unavailable) {
    this(records, position, cursor, scanned, remaining, unavailable, null);
  }
}
