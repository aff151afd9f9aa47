package dev.ottla;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The base of the classes that collect the input of a call. The broker validates the fields. */
abstract class Fields {
  private final Map<String, Object> values = new LinkedHashMap<>();

  final void set(String name, Object value) {
    values.put(name, Objects.requireNonNull(value, name));
  }

  /** Returns a copy of the fields that have been set. */
  Map<String, Object> toJson() {
    return new LinkedHashMap<>(values);
  }

  /** Returns {@link #toJson()} with further fields. */
  final Map<String, Object> with(Object... namesAndValues) {
    Map<String, Object> json = toJson();
    json.putAll(json(namesAndValues));
    return json;
  }

  /** Unlike {@code Map.of}, this allows null values. */
  static Map<String, Object> json(Object... namesAndValues) {
    Map<String, Object> json = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      json.put((String) namesAndValues[i], namesAndValues[i + 1]);
    }
    return json;
  }

  /** Converts a setting to Kafka's text form, which keeps a long exact. */
  static String configValue(Object value) {
    if (value instanceof Collection<?> items) {
      return items.stream().map(String::valueOf).collect(Collectors.joining(","));
    } else if (value instanceof Duration duration) {
      return Long.toString(duration.toMillis());
    }
    return value == null ? null : value.toString();
  }

  static Map<String, String> configValues(Map<String, ?> configs) {
    Map<String, String> texts = new TreeMap<>();
    configs.forEach((name, value) -> texts.put(name, configValue(value)));
    return texts;
  }
}
