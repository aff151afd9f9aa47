package dev.ottla;

import androidx.annotation.RecentlyNullable;
import java.util.List;
import java.util.Map;

/**
 * The state of an installed fault.
 *
 * @param rule the fields of the rule, as the HTTP API names them
 * @param state {@code active}, {@code exhausted} or {@code removed}
 * @param held the number of requests that are being held
 * @param nearestMiss until the first hit, the request that came closest to matching, or null
 */
public record FaultStatus(String id, Map<String, Object> rule, String state, long hits, int held,
    List<Integer> nodeIds, @RecentlyNullable String nearestMiss) {}
