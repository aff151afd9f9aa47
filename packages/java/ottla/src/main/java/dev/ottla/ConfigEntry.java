package dev.ottla;

import androidx.annotation.RecentlyNullable;

/**
 * A setting of a topic, a group or a broker.
 *
 * @param value null if the setting has no value or is sensitive
 * @param source {@code topic}, {@code group}, {@code broker}, {@code cluster}, {@code startup} or {@code default}
 * @param inheritedValue the value that would apply if the setting were removed from its source
 * @param ignored whether Ottla accepts the setting without acting on it
 */
public record ConfigEntry(String name, @RecentlyNullable String value, String source,
    @RecentlyNullable String defaultValue, @RecentlyNullable String inheritedValue, @RecentlyNullable String type,
    @RecentlyNullable String validValues, boolean readOnly, boolean perBroker, boolean sensitive, boolean ignored,
    @RecentlyNullable String documentation) {}
