package dev.ottla;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Which events to return, such as {@code new EventQuery().kind("rebalance").group("billing")}. */
public final class EventQuery extends Fields {
  /** Selects all events. */
  public EventQuery() {}

  /** Selects the events of any of these kinds. */
  public EventQuery kind(String... kinds) {
    set("kind", List.of(kinds));
    return this;
  }

  /** Selects the events of a topic. */
  public EventQuery topic(String topic) {
    set("topic", topic);
    return this;
  }

  /** Selects the events of a group. */
  public EventQuery group(String group) {
    set("group", group);
    return this;
  }

  /** Selects the events of a transactional ID. */
  public EventQuery transactionalId(String id) {
    set("transactionalId", id);
    return this;
  }

  /** Selects the events of a client ID. */
  public EventQuery clientId(String id) {
    set("clientId", id);
    return this;
  }

  /** Selects the events of a broker. */
  public EventQuery nodeId(int id) {
    set("nodeId", id);
    return this;
  }

  /** Selects the events from this time on. */
  public EventQuery since(Instant time) {
    set("since", time);
    return this;
  }

  /** Continues after the {@link EventPage} that returned this cursor. */
  public EventQuery after(String cursor) {
    set("after", cursor);
    return this;
  }

  /** Returns only this many events, the newest ones. */
  public EventQuery limit(int count) {
    set("limit", count);
    return this;
  }

  /** Waits this long if no event matches yet. The result is empty if none arrives. */
  public EventQuery waitUpTo(Duration time) {
    set("waitMs", time);
    return this;
  }
}
