package dev.ottla;

import java.util.List;

/**
 * The newest records after a position.
 *
 * @param skipped the number of older offsets that were not read, at which {@code cursor} continues
 * @param recreated whether the topic was deleted and created again
 * @param starts the log start offset of each partition
 */
public record RecordTail(List<BrowsedRecord> records, long skipped, String cursor, String position, boolean recreated,
    List<RecordAddress> starts, List<Settled> settled, List<Integer> unavailable) {
  /** A record of {@link TailQuery#open} whose transaction has ended. */
  public record Settled(int partition, long offset, boolean aborted) {}
}
