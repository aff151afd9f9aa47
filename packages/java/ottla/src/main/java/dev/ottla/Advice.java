package dev.ottla;

import androidx.annotation.RecentlyNullable;

/**
 * A risk that the broker can see in how a client behaves. The topic and the group may be null.
 *
 * @param kind a stable name, such as {@code acks-below-all}
 * @param setting the client setting to change
 */
public record Advice(String kind, String clientId, @RecentlyNullable String topic, @RecentlyNullable String group,
    String evidence, String risk, String setting, String remedy) {}
