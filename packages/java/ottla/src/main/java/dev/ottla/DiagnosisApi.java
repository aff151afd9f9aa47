package dev.ottla;

import static dev.ottla.ControlApi.http;
import static dev.ottla.JsonBinder.bind;

import java.util.List;

/** The methods of {@link ControlApi} that report the connected clients and the events. */
public sealed interface DiagnosisApi permits ControlApi {
  /** Returns the identity of the broker that serves the calls. */
  default ServerInfo info() {
    return bind(http(this).get(""), ServerInfo.class);
  }

  /** Returns the Kafka clients that are connected to any broker. */
  default List<ConnectedClient> clients() {
    return clientList().clients();
  }

  /** Returns {@link #clients()}, and whether that list is complete. */
  default ClientList clientList() {
    return bind(http(this).get("/clients"), ClientList.class);
  }

  /** Returns the recent events, oldest first. */
  default List<KafkaEvent> events() {
    return events(new EventQuery());
  }

  /** Returns the recent events that match, oldest first. Throws if none matches but some may be missing. */
  default List<KafkaEvent> events(EventQuery query) {
    EventPage page = eventPage(query);
    if (page.events().isEmpty() && !page.unreachable().isEmpty()) {
      throw new OttlaException("OTTLA_UNREACHABLE",
          "No event matches, but broker " + page.unreachable().get(0) + " did not respond. Start it first.");
    }
    if (page.events().isEmpty() && page.dropped()) {
      throw new OttlaException("OTTLA_LIMIT_EXCEEDED",
          "No event matches, but a broker no longer has its older events. Narrow the search with kind or since.");
    }
    return page.events();
  }

  /** Returns the events that match, with a cursor that continues after them. */
  default EventPage eventPage(EventQuery query) {
    return bind(http(this).get("/events", query.toJson()), EventPage.class);
  }
}
