package dev.ottla;

import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;

/** Writes JSON on one line. A Duration and an Instant become milliseconds, as everywhere in the control API. */
final class JsonWriter {
  private final StringBuilder out = new StringBuilder();

  private JsonWriter() {}

  static String write(Object value) {
    JsonWriter writer = new JsonWriter();
    writer.value(value);
    return writer.out.toString();
  }

  private void value(Object value) {
    switch (value) {
      case null -> out.append("null");
      case Boolean flag -> out.append(flag);
      case Number number when Double.isFinite(number.doubleValue()) -> out.append(number);
      case Duration duration -> out.append(duration.toMillis());
      case Instant instant -> out.append(instant.toEpochMilli());
      // Inside a value that a schema encodes, the broker replaces this object with the format's own form of bytes.
      case byte[] bytes -> object(Map.of("$ottlaBytes", Base64.getEncoder().encodeToString(bytes)));
      case Fields builder -> object(builder.toJson());
      case Map<?, ?> fields -> object(fields);
      case Iterable<?> items -> array(items);
      default -> string(value.toString());
    }
  }

  private void object(Map<?, ?> fields) {
    out.append('{');
    String separator = "";
    for (Map.Entry<?, ?> field : fields.entrySet()) {
      out.append(separator);
      string(String.valueOf(field.getKey()));
      out.append(':');
      value(field.getValue());
      separator = ",";
    }
    out.append('}');
  }

  private void array(Iterable<?> items) {
    out.append('[');
    String separator = "";
    for (Object item : items) {
      out.append(separator);
      value(item);
      separator = ",";
    }
    out.append(']');
  }

  private void string(String text) {
    out.append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        out.append('\\').append(c);
      } else if (c < ' ' || c > '~') {
        out.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        out.append(c);
      }
    }
    out.append('"');
  }
}
