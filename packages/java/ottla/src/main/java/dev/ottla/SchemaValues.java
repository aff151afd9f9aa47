package dev.ottla;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.temporal.TemporalAccessor;
import java.util.Base64;
import java.util.Collection;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Prepares a value for {@link JsonWriter}. For a schema, what JSON has no type for gets a tag, which the broker resolves by
 * the field's type. The methods throw an IllegalArgumentException for a value that would lose its content.
 */
final class SchemaValues {
  /** Matches the text of a record, a data class, a tuple, a JSON object or a Protobuf message. */
  private static final Pattern STRUCTURE = Pattern.compile("[\\[({\\n]");

  private SchemaValues() {}

  static Object tagged(Object value) {
    return prepared(value, true);
  }

  /** Prepares a value that is stored as JSON, in which bytes are base64. */
  static Object plain(Object value) {
    return prepared(value, false);
  }

  static byte[] bytesOf(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }

  private static Object prepared(Object value, boolean hasTags) {
    if (value == null || value instanceof Boolean) {
      return value;
    } else if (value instanceof byte[] bytes) {
      return hasTags ? bytes : Base64.getEncoder().encodeToString(bytes);
    } else if (value instanceof ByteBuffer buffer) {
      return prepared(bytesOf(buffer), hasTags);
    } else if (value instanceof Number || value instanceof TemporalAccessor || value instanceof Duration) {
      return hasTags ? taggedScalar(value) : value;
    } else if (value instanceof Optional<?> optional) {
      return prepared(optional.orElse(null), hasTags);
    } else if (value instanceof Map<?, ?> fields) {
      return members(fields, hasTags);
    } else if (value instanceof Collection<?> items) {
      return items.stream().map(item -> prepared(item, hasTags)).toList();
    } else if (value.getClass().isArray()) {
      return IntStream.range(0, Array.getLength(value)).mapToObj(i -> prepared(Array.get(value, i), hasTags)).toList();
    }
    return text(value);
  }

  private static Object taggedScalar(Object value) {
    if (value instanceof Double || value instanceof Float) {
      return floating((Number) value);
    } else if (value instanceof Instant instant) {
      return time(List.of(instant.toString(), instant));
    } else if (value instanceof Duration duration) {
      boolean isTimeOfDay = !duration.isNegative() && duration.toDays() == 0;
      return time(List.of((isTimeOfDay ? LocalTime.MIDNIGHT.plus(duration) : duration).toString(), duration));
    }
    return value instanceof TemporalAccessor ? time(value.toString()) : value;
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

  private static Map<String, Object> members(Map<?, ?> fields, boolean hasTags) {
    Map<String, Object> members = new LinkedHashMap<>();
    fields.forEach((name, item) -> members.put(text(name), prepared(item, hasTags)));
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
    boolean isText = value instanceof CharSequence || value instanceof Character || value instanceof Enum;
    boolean isDescription = text.startsWith(type.getName()) || STRUCTURE.matcher(text).find();
    // Jackson's JsonNode is an Iterable, whose items lack their names.
    if (isText || !(isDescription || type == Date.class || value instanceof Iterable)) {
      return text;
    }
    throw new IllegalArgumentException("a " + type.getTypeName());
  }
}
