package dev.ottla;

import androidx.annotation.RecentlyNullable;
import java.util.Base64;
import java.util.List;

/**
 * A preview of a record, whose content may be cut short.
 *
 * @param exactTimestamp the digits of a timestamp beyond 2^53, which {@code timestamp} rounds, or else null
 * @param size the size of the key, the value and the headers
 * @param transaction {@code "aborted"}, {@code "open"}, or null for a committed record
 * @param match the first match in the value, or else in the key, or else in the headers, or null without a search
 * @param columns the start of each requested column: a string as it is, anything else as JSON, and null for a failure
 */
public record BrowsedRecord(int partition, long offset, long timestamp, @RecentlyNullable String exactTimestamp,
    @RecentlyNullable Content key, @RecentlyNullable Content value, List<Header> headers, int headerCount, long size,
    boolean truncated, @RecentlyNullable String transaction, @RecentlyNullable Match match,
    @RecentlyNullable List<String> columns) {
  /** Returns the record of a query without a search or columns. */
  public BrowsedRecord(int partition, long offset, long timestamp, String exactTimestamp, Content key, Content value,
      List<Header> headers, int headerCount, long size, boolean truncated, String transaction) {
    this(partition, offset, timestamp, exactTimestamp, key, value, headers, headerCount, size, truncated, transaction,
        null, null);
  }

  /**
   * A key, a value or a header value, or the start of one. The last four components are null unless a key or a value
   * names a schema and the query asks to decode it.
   *
   * @param size the size of the stored bytes
   * @param decodedTruncated true if {@code decodedJson} is cut short, or else null
   */
  public record Content(String base64, long size, boolean truncated, @RecentlyNullable RecordSchema schema,
      @RecentlyNullable String decodedJson, @RecentlyNullable Boolean decodedTruncated,
      @RecentlyNullable String decodeError) {
    /** Returns content that was not decoded with a schema. */
    public Content(String base64, long size, boolean truncated) {
      this(base64, size, truncated, null, null, null, null);
    }

    /** Returns the decoded bytes. */
    public byte[] bytes() {
      return Base64.getDecoder().decode(base64);
    }
  }

  /** A header, whose value may be null. */
  public record Header(String name, @RecentlyNullable Content value) {}

  /** The text that a search has found in the {@code key}, the {@code value} or a {@code header}, with the text around it. */
  public record Match(String field, String before, String text, String after) {}
}
