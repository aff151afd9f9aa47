package dev.ottla;

/** The state of the test KDC. {@link KdcChange} describes its settings. */
public record KdcStatus(
    String realm, String kdcAddress, boolean running, long ticketLifetimeMs, long renewLifetimeMs, long clockOffsetMs) {}
