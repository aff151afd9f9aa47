package dev.ottla;

import androidx.annotation.RecentlyNullable;
import java.util.List;

/**
 * A transaction that has neither committed nor aborted.
 *
 * @param transactionalId null if no coordinator knows the producer
 * @param state the coordinator's state, such as {@code Ongoing}, or {@code Hanging} if only a partition knows the transaction
 * @param ageMs the time since the transaction began, or for a hanging one since its last record, or null if that is unknown
 * @param timeoutMs null for a hanging transaction, which never times out
 */
public record OpenTransaction(@RecentlyNullable String transactionalId, long producerId, int producerEpoch,
    String state, @RecentlyNullable Long ageMs, @RecentlyNullable Long timeoutMs, List<Partition> partitions) {
  /** The start offset is where {@code read_committed} consumers wait. It is null if there is none or it is unknown. */
  public record Partition(String topic, int partition, @RecentlyNullable Long startOffset) {}
}
