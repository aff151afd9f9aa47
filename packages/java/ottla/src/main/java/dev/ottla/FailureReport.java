package dev.ottla;

import dev.ottla.internal.FailureFindings;
import java.util.List;

/** Writes the text that a test framework adds to a failure. Its own failures, even those of a test's mocks, become text. */
final class FailureReport {
  private static final int SHOWN_EVENTS = 50;

  private FailureReport() {}

  static String of(ControlApi broker, EventQuery ofTest) {
    // A test that has timed out leaves its thread interrupted, and needs the report most.
    return Interrupts.postpone(() -> events(broker, ofTest) + unhitFaults(broker))
        + FailureFindings.of(broker).map(findings -> "\n" + findings).orElse("");
  }

  private static String events(ControlApi broker, EventQuery ofTest) {
    try {
      List<String> events = broker.events(ofTest.limit(SHOWN_EVENTS)).stream().map(KafkaEvent::toString).toList();
      return events.isEmpty()
          ? "Ottla recorded no events during this test."
          : "Ottla's last events during this test:\n  " + String.join("\n  ", events);
    } catch (RuntimeException | AssertionError e) {
      return "Ottla's events are not available: " + e.getMessage();
    }
  }

  private static String unhitFaults(ControlApi broker) {
    try {
      List<String> faults = broker.faults().stream().filter(fault -> fault.hits() == 0)
          .map(fault -> JsonWriter.write(fault.rule()) + (fault.nearestMiss() == null ? "" : " " + fault.nearestMiss()))
          .toList();
      return faults.isEmpty() ? "" : "\nFaults that were never hit:\n  " + String.join("\n  ", faults);
    } catch (RuntimeException | AssertionError e) {
      return "\nOttla's faults are not available (" + (e instanceof OttlaException known ? known.code() : e) + ").";
    }
  }
}
