package dev.ottla;

import java.util.List;

/** A {@link CopyResult} with notes that say which records were left out, and whether the default partitioner looks wrong. */
public record CopyReport(long copied, long scanned, FilterFailures failures, List<String> notes) {
  /** An older broker sends no notes. */
  public CopyReport {
    notes = notes == null ? List.of() : notes;
  }
}
