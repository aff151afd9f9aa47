package dev.ottla;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.time.temporal.Temporal;
import java.time.temporal.TemporalAmount;
import java.util.Base64;
import java.util.Collection;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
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
    return prepared(value, true, "");
  }

  /** Prepares a value that is stored as JSON, in which bytes are base64. */
  static Object plain(Object value) {
    return prepared(value, false, "");
  }

  static byte[] bytesOf(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }

  /** {@code path} is the value's field, such as {@code .items[2]}, for an error message. */
  private static Object prepared(Object value, boolean hasTags, String path) {
    return switch (value) {
      case null -> null;
      case Boolean _ -> value;
      case byte[] bytes -> hasTags ? bytes : Base64.getEncoder().encodeToString(bytes);
      case ByteBuffer buffer -> prepared(bytesOf(buffer), hasTags, path);
      case Number _, Temporal _, TemporalAmount _, UUID _ -> hasTags ? taggedScalar(value) : value;
      case Optional<?> optional -> prepared(optional.orElse(null), hasTags, path);
      case Map<?, ?> fields -> members(fields, hasTags, path);
      case Collection<?> items -> prepared(items.toArray(), hasTags, path);
      case Object array when array.getClass().isArray() -> IntStream.range(0, Array.getLength(array))
          .mapToObj(i -> prepared(Array.get(array, i), hasTags, path + "[" + i + "]")).toList();
      default -> text(value, path);
    };
  }

  private static Object taggedScalar(Object value) {
    return switch (value) {
      case Double _, Float _ -> floating((Number) value);
      case BigDecimal _ -> Map.of("$ottlaDecimal", value);
      case Number _ -> value;
      case UUID _ -> Map.of("$ottlaUuid", value);
      // These two have the plain form of milliseconds.
      case Instant _, Duration _ -> time(value.toString(), value);
      case OffsetDateTime _, ZonedDateTime _ -> time(Instant.from((Temporal) value).toString(), value.toString());
      default -> time(value.toString(), value.toString());
    };
  }

  private static Object time(String iso, Object plain) {
    return Map.of("$ottlaTime", List.of(iso, plain));
  }

  private static Object floating(Number value) {
    double number = value.doubleValue();
    if (!Double.isFinite(number) || Double.compare(number, -0.0) == 0) {
      return Map.of("$ottlaNumber", number == 0 ? "-0" : value.toString());
    }
    boolean mayBeRounded = Math.abs(number) >= 0x1p53 && Math.abs(number) <= 0x1p64;
    return mayBeRounded ? Map.of("$ottlaNumber", new BigDecimal(number).toPlainString()) : value;
  }

  private static Map<String, Object> members(Map<?, ?> fields, boolean hasTags, String path) {
    Map<String, Object> members = new LinkedHashMap<>();
    fields.forEach((name, item) -> members.put(text(name, path), prepared(item, hasTags, path + "." + name)));
    if (members.size() < fields.size()) {
      throw unwritable("a map in which two keys have the same text", path);
    }
    return members;
  }

  /** A URI or an enum is its text, but the default text of an object or a record is only a description. */
  private static String text(Object value, String path) {
    if (value == null) {
      throw unwritable("a map with a null key", path);
    }
    String text = value.toString();
    Class<?> type = value.getClass();
    boolean isText = value instanceof CharSequence || value instanceof Character || value instanceof Enum;
    boolean isDescription = text.startsWith(type.getName()) || STRUCTURE.matcher(text).find();
    // Jackson's JsonNode is an Iterable, whose items lack their names.
    if (isText || !(isDescription || type == Date.class || value instanceof Iterable)) {
      return text;
    }
    throw unwritable("a " + type.getTypeName(), path);
  }

  private static IllegalArgumentException unwritable(String what, String path) {
    return new IllegalArgumentException(path.isEmpty() ? what : what + " at " + path);
  }
}
