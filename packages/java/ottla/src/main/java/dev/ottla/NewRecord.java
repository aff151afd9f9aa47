package dev.ottla;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A record to write, such as {@code NewRecord.of("a", "12").header("source", "test")}. Text is stored as UTF-8. */
public final class NewRecord extends Fields {
  /** The topic's schema encodes structured data, and text only if it is a string's. */
  private enum Form { TEXT, BYTES, STRUCTURED }

  /**
   * A key or a value. {@code json} is the text that a schema encodes. If it is null, {@code obstacle} is the cause. Content
   * that has an obstacle and no bytes cannot be written at all.
   */
  private record Content(Form form, byte[] bytes, String json, String obstacle) {
    static Content ofText(String text) {
      return new Content(Form.TEXT, utf8(text), text, null);
    }

    static Content ofBytes(byte[] bytes, String json) {
      return bytes == null ? ofText(null) : new Content(Form.BYTES, bytes.clone(), json, "the raw bytes");
    }

    static Content ofValue(Object value) {
      if (value instanceof Optional<?> optional) {
        return ofValue(optional.orElse(null));
      } else if (value instanceof ByteBuffer buffer) {
        return ofValue(SchemaValues.bytesOf(buffer));
      } else if (value == null || value instanceof byte[]) {
        return ofBytes((byte[]) value, JsonWriter.write(value));
      }
      try {
        byte[] bytes = utf8(value instanceof CharSequence ? value.toString() : JsonWriter.write(SchemaValues.plain(value)));
        Form form = value instanceof CharSequence ? Form.TEXT : Form.STRUCTURED;
        return new Content(form, bytes, JsonWriter.write(SchemaValues.tagged(value)), null);
      } catch (IllegalArgumentException e) {
        return new Content(Form.STRUCTURED, null, null, e.getMessage());
      }
    }
  }

  private final Content key;
  private final Content value;
  private final List<Object> headers = new ArrayList<>();

  private NewRecord(Content key, Content value) {
    this.key = key;
    this.value = value;
  }

  /** Returns a record without a key. */
  public static NewRecord of(@Nullable String value) {
    return of(null, value);
  }

  /** Returns a record whose key and value are text. Either may be null. For a named schema, the text must be JSON. */
  public static NewRecord of(@Nullable String key, @Nullable String value) {
    return new NewRecord(Content.ofText(key), Content.ofText(value));
  }

  /** Returns a record whose key and value are bytes. Either may be null. */
  public static NewRecord ofBytes(byte @Nullable [] key, byte @Nullable [] value) {
    return new NewRecord(Content.ofBytes(key, null), Content.ofBytes(value, null));
  }

  /**
   * Returns a record for the topic's schema, from maps, lists, strings, numbers, booleans, byte arrays and nulls. Without
   * a schema, a string or a byte array is written as it is, and anything else as JSON. Writing an object whose text only
   * describes it, such as a record or a data class, fails.
   */
  public static NewRecord ofValues(@Nullable Object key, @Nullable Object value) {
    return new NewRecord(Content.ofValue(key), Content.ofValue(value));
  }

  static NewRecord copyOf(KafkaRecord read) {
    NewRecord copy = new NewRecord(
        Content.ofBytes(read.key(), read.decodedKeyJson()), Content.ofBytes(read.value(), read.decodedValueJson()));
    copy.keepMessage("keySchema", read.keySchema());
    copy.keepMessage("valueSchema", read.valueSchema());
    // The broker refuses a record that was never committed.
    if (read.transaction() != null) {
      copy.set("transaction", read.transaction());
    }
    return copy;
  }

  private void keepMessage(String name, RecordSchema schema) {
    if (schema != null && schema.message() != null) {
      set(name, Map.of("message", schema.message()));
    }
  }

  /** Adds a header, whose value may be null. A name can be repeated. */
  public NewRecord header(String name, @Nullable String text) {
    return headerBytes(name, utf8(text));
  }

  /** Adds a header whose value is bytes. */
  public NewRecord headerBytes(String name, byte @Nullable [] bytes) {
    Map<String, Object> header = new LinkedHashMap<>();
    header.put("name", name);
    put(header, "value", bytes);
    headers.add(header);
    return this;
  }

  /** Sets the partition. By default, the partitioner chooses it for the key, and a record without a key goes to 0. */
  public NewRecord partition(int partition) {
    set("partition", partition);
    return this;
  }

  /** Sets the timestamp, which is the current time by default. */
  public NewRecord timestamp(Instant timestamp) {
    return timestamp(timestamp.toEpochMilli());
  }

  /** Sets the timestamp in milliseconds since the epoch. */
  public NewRecord timestamp(long timestampMs) {
    set("timestamp", timestampMs);
    return this;
  }

  @Override
  Map<String, Object> toJson() {
    return toJson(Map.of());
  }

  /** {@code options} holds the fields of {@link ProduceOptions}. */
  Map<String, Object> toJson(Map<String, Object> options) {
    Map<String, Object> json = super.toJson();
    putContent(json, "key", key, options.containsKey("keySchema"));
    putContent(json, "value", value, options.containsKey("valueSchema"));
    json.put("headers", List.copyOf(headers));
    return json;
  }

  private static void putContent(Map<String, Object> json, String name, Content content, boolean hasSchema) {
    if (content.bytes() == null && content.obstacle() != null) {
      throw new OttlaException("OTTLA_INVALID_ARGUMENT", "Cannot write " + content.obstacle() + " as part of a " + name
          + ". Use maps, lists and plain values, or serialize it yourself and use NewRecord.of.");
    } else if (content.bytes() == null || !hasSchema && content.form() == Form.BYTES) {
      put(json, name, content.bytes());
    } else if (!hasSchema) {
      // Only the broker knows whether the topic has a schema.
      json.put(name, new String(content.bytes(), UTF_8));
      if (content.form() == Form.STRUCTURED) {
        json.put(name.equals("key") ? "decodedKeyJson" : "decodedValueJson", content.json());
      }
    } else if (content.json() == null) {
      throw new OttlaException("OTTLA_INVALID_ARGUMENT", "A schema cannot encode " + content.obstacle() + " of a " + name
          + ". Use NewRecord.of or NewRecord.ofValues with plain values, or copy a record that has a schema.");
    } else {
      try {
        json.put(name, JsonParser.parse(content.json()));
      } catch (IllegalArgumentException e) {
        throw new OttlaException("OTTLA_INVALID_ARGUMENT", "A " + name + " with a schema must be JSON, in which a string"
            + " has quotes. NewRecord.ofValues takes plain values. " + e.getMessage(), e);
      }
    }
  }

  private static void put(Map<String, Object> json, String name, byte[] bytes) {
    json.put(name + "Base64", bytes == null ? null : Base64.getEncoder().encodeToString(bytes));
  }

  private static byte[] utf8(String text) {
    if (text != null && !UTF_8.newEncoder().canEncode(text)) {
      throw new OttlaException("OTTLA_INVALID_ARGUMENT", "Text with a lone surrogate has no UTF-8 form. Write bytes instead.");
    }
    return text == null ? null : text.getBytes(UTF_8);
  }
}
