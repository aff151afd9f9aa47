package dev.ottla;

import java.util.List;

/**
 * Events, oldest first.
 *
 * @param cursor continues after these events through {@link EventQuery#after}
 * @param dropped whether a broker has dropped older events that this page would otherwise contain
 * @param unreachable the brokers that did not respond
 */
public record EventPage(List<KafkaEvent> events, String cursor, boolean dropped, List<Integer> unreachable) {}
