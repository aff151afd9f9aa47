package dev.ottla;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.temporal.TemporalAccessor;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Prepares a value for a schema. What JSON has no type for gets a tag, which the broker resolves by the field's type. */
final class SchemaValues {
  private SchemaValues() {}

  /** Throws an IllegalArgumentException for a value that would lose its content. */
  static Object tagged(Object value) {
    if (value == null || value instanceof byte[]) {
      return value;
    } else if (value instanceof Double || value instanceof Float) {
      return floating((Number) value);
    } else if (value instanceof Instant instant) {
      return time(List.of(instant.toString(), instant));
    } else if (value instanceof Duration duration) {
      boolean isTimeOfDay = !duration.isNegative() && duration.toDays() == 0;
      return time(List.of((isTimeOfDay ? LocalTime.MIDNIGHT.plus(duration) : duration).toString(), duration));
    } else if (value instanceof TemporalAccessor) {
      return time(value.toString());
    } else if (value instanceof ByteBuffer buffer) {
      byte[] bytes = new byte[buffer.remaining()];
      buffer.duplicate().get(bytes);
      return bytes;
    } else if (value instanceof Optional<?> optional) {
      return tagged(optional.orElse(null));
    } else if (value instanceof Map<?, ?> fields) {
      return members(fields);
    } else if (value instanceof Iterable<?> items) {
      List<Object> list = new ArrayList<>();
      items.forEach(item -> list.add(tagged(item)));
      return list;
    } else if (value.getClass().isArray()) {
      return IntStream.range(0, Array.getLength(value)).mapToObj(index -> tagged(Array.get(value, index))).toList();
    }
    return value instanceof Number || value instanceof Boolean ? value : text(value);
  }

  private static Object time(Object forms) {
    return Map.of("$ottlaTime", forms);
  }

  private static Object floating(Number value) {
    double number = value.doubleValue();
    if (!Double.isFinite(number) || Double.compare(number, -0.0) == 0) {
      return Map.of("$ottlaNumber", number == 0 ? "-0" : value.toString());
    }
    boolean mayBeRounded = Math.abs(number) >= 0x1p53 && Math.abs(number) <= 0x1p64;
    return mayBeRounded ? Map.of("$ottlaNumber", new BigDecimal(number).toPlainString()) : value;
  }

  private static Map<String, Object> members(Map<?, ?> fields) {
    Map<String, Object> members = new LinkedHashMap<>();
    fields.forEach((name, item) -> members.put(text(name), tagged(item)));
    if (members.size() < fields.size()) {
      throw new IllegalArgumentException("a map in which two keys have the same text");
    }
    return members;
  }

  /** A UUID or an enum is its text, but the default text of an object or a record is only a description. */
  private static String text(Object value) {
    if (value == null) {
      throw new IllegalArgumentException("a map with a null key");
    }
    String text = value.toString();
    Class<?> type = value.getClass();
    boolean isDescription = text.startsWith(type.getName()) || text.startsWith(type.getSimpleName() + "[");
    if (value instanceof CharSequence || !(isDescription || type == Date.class)) {
      return text;
    }
    throw new IllegalArgumentException("a " + type.getTypeName());
  }
}
