package dev.ottla;

import androidx.annotation.RecentlyNullable;
import java.time.Instant;
import java.util.List;

/** The open connections of a Kafka client. The software's name and version are null unless the client reports them. */
public record ConnectedClient(String clientId, @RecentlyNullable String softwareName,
    @RecentlyNullable String softwareVersion, String principal, String address, String listener, List<Integer> nodeIds,
    int connections, Instant connectedTime, Instant lastActiveTime) {}
