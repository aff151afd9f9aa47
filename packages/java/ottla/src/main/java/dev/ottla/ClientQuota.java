package dev.ottla;

import androidx.annotation.RecentlyNullable;
import java.util.Map;

/**
 * The limits of a user, a client ID, both, or an IP address. The names that do not apply are null.
 *
 * @param quotas the limits by Kafka's names, such as {@code producer_byte_rate}
 */
public record ClientQuota(@RecentlyNullable String user, @RecentlyNullable String clientId,
    @RecentlyNullable String ip, Map<String, Double> quotas) {}
