package dev.ottla;

import androidx.annotation.RecentlyNullable;
import java.util.List;

/**
 * The state of chaos in a cluster.
 *
 * @param run the current run, or else the last one since the last reset, or null
 */
public record ChaosStatus(@RecentlyNullable ChaosReport run, List<ChaosKind> availableKinds) {}
