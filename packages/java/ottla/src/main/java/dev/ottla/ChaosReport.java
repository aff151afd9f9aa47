package dev.ottla;

import java.time.Instant;
import java.util.List;

/**
 * A run of chaos. The client ID, the group and the topic are null unless they narrow the run.
 *
 * @param state {@code running} or {@code stopped}
 * @param faults the latest 1,000 faults that hit, oldest first
 */
public record ChaosReport(String id, String state, int seed, String clientId, String group, String topic,
    List<ChaosKind> kinds, ChaosIntensity intensity, Instant startTime, long faultCount, List<ChaosFault> faults) {}
