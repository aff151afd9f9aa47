package dev.ottla;

import java.util.List;

/** The identity of the broker that served a call, and of the caller. */
public record ServerInfo(String name, String version, String clusterId, int nodeId, String incarnation,
    String principal, String securityProtocol, List<String> saslMechanisms, String openapi) {}
