package dev.ottla;

import java.time.Duration;
import java.time.Instant;

/** Which records to copy and where, such as {@code CopyOptions.to("orders").filter("value.total > 10")}. */
public final class CopyOptions extends Fields {
  /** A call has a time limit, so a long copy takes several. */
  private static final Duration STEP = Duration.ofSeconds(10);

  private CopyOptions(String topic) {
    set("to", topic);
    set("stepMs", STEP);
  }

  /** Copies the committed records that exist when the copy begins to this topic. */
  public static CopyOptions to(String topic) {
    return new CopyOptions(topic);
  }

  /** Selects the records that match an expression, such as {@code value.total > 10}. */
  public CopyOptions filter(String expression) {
    set("filter", expression);
    return this;
  }

  /** Selects the records whose key, value or headers contain this text, in upper or lower case. */
  public CopyOptions search(String text) {
    set("search", text);
    return this;
  }

  /** Reads only this partition. */
  public CopyOptions partition(int partition) {
    set("partition", partition);
    return this;
  }

  /** Starts at this offset in each partition. */
  public CopyOptions startOffset(long offset) {
    set("startOffset", offset);
    return this;
  }

  /** Ends before this offset in each partition. */
  public CopyOptions endOffset(long offset) {
    set("endOffset", offset);
    return this;
  }

  /** Selects the records with this timestamp or a later one. */
  public CopyOptions since(Instant time) {
    set("since", time);
    return this;
  }

  /** Selects the records with an earlier timestamp. */
  public CopyOptions until(Instant time) {
    set("until", time);
    return this;
  }

  /** Stops after this many records. */
  public CopyOptions max(long count) {
    set("max", count);
    return this;
  }

  /** Writes each record to the partition of the same number. By default, the key chooses the partition. */
  public CopyOptions keepPartitions() {
    set("keepPartitions", true);
    return this;
  }

  /** Hashes keys as {@link ProduceOptions#partitioner} describes. */
  public CopyOptions partitioner(String name) {
    set("partitioner", name);
    return this;
  }

  /** Keeps the original timestamps. By default, a copy gets the current time. */
  public CopyOptions keepTimestamps() {
    set("keepTimestamps", true);
    return this;
  }

  /** Counts the records, and writes nothing. */
  public CopyOptions dryRun() {
    set("dryRun", true);
    return this;
  }
}
