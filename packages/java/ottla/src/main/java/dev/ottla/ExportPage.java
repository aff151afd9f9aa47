package dev.ottla;

import androidx.annotation.RecentlyNullable;
import java.util.List;

/** A page of whole records as JSON Lines. The other fields are those of a {@link RecordPage}. */
public record ExportPage(String lines, int count, @RecentlyNullable String cursor, long scanned, long remaining,
    List<Integer> unavailable, @RecentlyNullable FilterFailures failures) {
  /** Returns the page of a query without a filter. */
  public ExportPage(String lines, int count, String cursor, long scanned, long remaining, List<Integer> unavailable) {
    this(lines, count, cursor, scanned, remaining, unavailable, null);
  }
}
