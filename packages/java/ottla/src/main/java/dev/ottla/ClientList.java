package dev.ottla;

import java.util.List;

/** Up to 1,000 connected clients, and the brokers that did not respond. */
public record ClientList(List<ConnectedClient> clients, boolean truncated, List<Integer> unreachable) {}
