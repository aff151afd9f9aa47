package dev.ottla;

import androidx.annotation.RecentlyNullable;
import java.util.List;

/**
 * The newest records after a position.
 *
 * @param skipped the number of older offsets that were not read, at which {@code cursor} continues
 * @param recreated whether the topic was deleted and created again
 * @param starts the log start offset of each partition
 * @param failures the records of this call on which the filter failed, or null without a filter
 */
public record RecordTail(List<BrowsedRecord> records, long skipped, @RecentlyNullable String cursor, String position,
    boolean recreated, List<RecordAddress> starts, List<Settled> settled, List<Integer> unavailable,
    @RecentlyNullable FilterFailures failures) {
  /** Returns the tail of a query without a filter. */
  public RecordTail(List<BrowsedRecord> records, long skipped, String cursor, String position, boolean recreated,
      List<RecordAddress> starts, List<Settled> settled, List<Integer> unavailable) {
    this(records, skipped, cursor, position, recreated, starts, settled, unavailable, null);
  }

  /** A record of {@link TailQuery#open} whose transaction has ended. */
  public record Settled(int partition, long offset, boolean aborted) {}
}
