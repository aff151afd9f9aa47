package dev.ottla;

import java.util.List;

/**
 * The numbers of records in a check that found no violation.
 *
 * @param inputs the inputs that had to be delivered
 * @param excluded the inputs that the filter excluded
 * @param unmatched the outputs that belong to no input that had to be delivered
 * @param notes what an open transaction, retention or compaction hid from the check
 */
public record DeliveryReport(
    long inputs, long excluded, long outputs, long repeated, long reordered, long unmatched, List<String> notes) {}
