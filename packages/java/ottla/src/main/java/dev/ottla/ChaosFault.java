package dev.ottla;

import androidx.annotation.RecentlyNullable;
import java.time.Instant;
import java.util.Map;

/**
 * A fault that hit during chaos.
 *
 * @param rule the fields of the {@link FaultRule} that has the same effect, as the HTTP API names them, or null
 * @param call a JavaScript statement that has the same effect
 */
public record ChaosFault(long number, Instant time, ChaosKind kind, String description,
    @RecentlyNullable Map<String, Object> rule, String call) {}
