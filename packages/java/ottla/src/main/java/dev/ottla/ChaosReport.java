package dev.ottla;

import androidx.annotation.RecentlyNullable;
import java.time.Instant;
import java.util.List;

/**
 * A run of chaos. The client ID, the group and the topic are null unless they narrow the run.
 *
 * @param state {@code running} or {@code stopped}
 * @param faults the latest 1,000 faults that hit, oldest first
 */
public record ChaosReport(String id, String state, int seed, @RecentlyNullable String clientId,
    @RecentlyNullable String group, @RecentlyNullable String topic, List<ChaosKind> kinds, ChaosIntensity intensity,
    Instant startTime, long faultCount, List<ChaosFault> faults) {}
