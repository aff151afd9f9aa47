package dev.ottla;

import androidx.annotation.RecentlyNullable;
import java.time.Instant;
import java.util.Map;

/**
 * Something that happened in a broker, with its cause. Fields that do not apply are null. Assert on the kind, the
 * setting and the details, because messages may change.
 *
 * @param count the number of occurrences, of which {@code time} is the latest
 * @param details the facts that are specific to the kind, with whole numbers as Long
 */
public record KafkaEvent(String id, Instant time, long count, Instant firstTime, String kind, String message,
    int nodeId, @RecentlyNullable String topic, @RecentlyNullable String group,
    @RecentlyNullable String transactionalId, @RecentlyNullable String clientId, @RecentlyNullable String error,
    @RecentlyNullable String setting, Map<String, Object> details) {
  @Override
  public String toString() {
    return time + " " + kind + ": " + message + (count > 1 ? " (" + count + " times)" : "");
  }
}
