package dev.ottla.internal;

import dev.ottla.ControlApi;
import dev.ottla.EventQuery;
import dev.ottla.OttlaException;

/** Marks the start of a test in the broker's order of events, because the test's clock may differ from the broker's. */
public final class EventCursor {
  private EventCursor() {}

  /** A broker that does not respond must not fail the test. The empty cursor precedes all events. */
  public static String of(ControlApi broker) {
    try {
      return broker.eventPage(new EventQuery().limit(1)).cursor();
    } catch (OttlaException e) {
      return "";
    }
  }
}
