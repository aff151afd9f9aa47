package dev.ottla;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A record that was read from a topic.
 *
 * @param timestamp milliseconds since the epoch
 * @param key null if the record has no key
 * @param value null for a tombstone
 * @param headers every header in its original order, including repeated names
 * @param transaction {@code "aborted"}, {@code "open"}, or null for a committed record
 */
public record KafkaRecord(String topic, int partition, long offset, long timestamp, byte[] key, byte[] value,
    List<Header> headers, String transaction) {
  /** A header, whose value may be null. */
  public record Header(String name, byte[] value) {
    /** Returns the value as UTF-8 text, or null. */
    public String text() {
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
        decode(fields.get("valueBase64")), List.copyOf(headers), (String) fields.get("transaction"));
  }

  /** Returns the value as UTF-8 text, or null for a tombstone. */
  public String text() {
    return utf8(value);
  }

  /** Returns the key as UTF-8 text, or null. */
  public String keyText() {
    return utf8(key);
  }

  /** Returns the text of the last header with this name, or null. */
  public String header(String name) {
    String text = null;
    for (Header header : headers) {
      if (header.name().equals(name)) {
        text = header.text();
      }
    }
    return text;
  }

  /** Returns a copy to write again, with the same key, value, headers and timestamp. The key chooses its partition. */
  public NewRecord toNewRecord() {
    NewRecord copy = NewRecord.ofBytes(key, value).timestamp(timestamp);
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
