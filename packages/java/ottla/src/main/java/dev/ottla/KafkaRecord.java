package dev.ottla;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A record that was read from a topic. The last six components are null for a key or a value that has no
 * schema, and do not affect equality.
 *
 * @param timestamp milliseconds since the epoch
 * @param key null if the record has no key
 * @param value null for a tombstone
 * @param headers every header in its original order, including repeated names
 * @param transaction {@code "aborted"}, {@code "open"}, or null for a committed record
 * @param decodedValueJson the decoded value as JSON text, in which every number has its exact digits
 * @param valueError the reason why a value that seems to name a schema could not be decoded
 */
public record KafkaRecord(String topic, int partition, long offset, long timestamp, byte @Nullable [] key,
    byte @Nullable [] value, List<Header> headers, @Nullable String transaction,
    @Nullable String decodedKeyJson, @Nullable String decodedValueJson,
    @Nullable RecordSchema keySchema, @Nullable RecordSchema valueSchema,
    @Nullable String keyError, @Nullable String valueError) {
  /** A header, whose value may be null. */
  public record Header(String name, byte @Nullable [] value) {
    /** Returns the value as UTF-8 text, or null. */
    public @Nullable String text() {
      return utf8(value);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Header that && name.equals(that.name) && Arrays.equals(value, that.value);
    }

    @Override
    public int hashCode() {
      return Objects.hash(name, Arrays.hashCode(value));
    }

    @Override
    public String toString() {
      return name + "=" + text();
    }
  }

  static KafkaRecord fromJson(Object json) {
    Map<?, ?> fields = (Map<?, ?>) json;
    List<Header> headers = new ArrayList<>();
    for (Object item : (List<?>) fields.get("headers")) {
      Map<?, ?> header = (Map<?, ?>) item;
      headers.add(new Header((String) header.get("name"), decode(header.get("valueBase64"))));
    }
    RecordPosition at = JsonBinder.bind(json, RecordPosition.class);
    return new KafkaRecord(at.topic(), at.partition(), at.offset(), at.timestamp(), decode(fields.get("keyBase64")),
        decode(fields.get("valueBase64")), List.copyOf(headers), (String) fields.get("transaction"),
        (String) fields.get("decodedKeyJson"), (String) fields.get("decodedValueJson"),
        JsonBinder.bind(fields.get("keySchema"), RecordSchema.class),
        JsonBinder.bind(fields.get("valueSchema"), RecordSchema.class),
        (String) fields.get("keyError"), (String) fields.get("valueError"));
  }

  /**
   * Returns the decoded value as a Map, a List, a String, a Boolean, a Long or a BigDecimal, which keeps any other number
   * exact. It is null if the value was not decoded.
   */
  public @Nullable Object decodedValue() {
    return decodedValueJson == null ? null : JsonParser.parse(decodedValueJson);
  }

  /** Returns the decoded key, in the form of {@link #decodedValue()}. */
  public @Nullable Object decodedKey() {
    return decodedKeyJson == null ? null : JsonParser.parse(decodedKeyJson);
  }

  /** Returns the value as UTF-8 text, or null for a tombstone. */
  public @Nullable String text() {
    return utf8(value);
  }

  /** Returns the key as UTF-8 text, or null. */
  public @Nullable String keyText() {
    return utf8(key);
  }

  /** Returns the text of the last header with this name, or null. */
  public @Nullable String header(String name) {
    String text = null;
    for (Header header : headers) {
      if (header.name().equals(name)) {
        text = header.text();
      }
    }
    return text;
  }

  /**
   * Returns a copy to write again, with the same key, value, headers and timestamp. The key chooses its partition. If it
   * is written with a schema, the decoded form is encoded.
   */
  public NewRecord toNewRecord() {
    NewRecord copy = NewRecord.copyOf(this).timestamp(timestamp);
    headers.forEach(header -> copy.headerBytes(header.name(), header.value()));
    return copy;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof KafkaRecord that && topic.equals(that.topic) && partition == that.partition
        && offset == that.offset && timestamp == that.timestamp && Arrays.equals(key, that.key)
        && Arrays.equals(value, that.value) && headers.equals(that.headers)
        && Objects.equals(transaction, that.transaction);
  }

  @Override
  public int hashCode() {
    return Objects.hash(topic, partition, offset);
  }

  @Override
  public String toString() {
    return topic + "-" + partition + "@" + offset + " key=" + keyText() + " value=" + text() + " headers=" + headers;
  }

  private static byte[] decode(Object base64) {
    return base64 == null ? null : Base64.getDecoder().decode((String) base64);
  }

  private static String utf8(byte[] bytes) {
    return bytes == null ? null : new String(bytes, UTF_8);
  }
}
