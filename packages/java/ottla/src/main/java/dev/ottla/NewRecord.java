package dev.ottla;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A record to write, such as {@code NewRecord.of("a", "12").header("source", "test")}. Text is stored as UTF-8. */
public final class NewRecord extends Fields {
  private final byte[] key;
  private final byte[] value;
  private final List<Object> headers = new ArrayList<>();

  private NewRecord(byte[] key, byte[] value) {
    this.key = key;
    this.value = value;
  }

  /** Returns a record without a key. */
  public static NewRecord of(String value) {
    return of(null, value);
  }

  /** Returns a record whose key and value are text. Either may be null. */
  public static NewRecord of(String key, String value) {
    return new NewRecord(bytes(key), bytes(value));
  }

  /** Returns a record whose key and value are bytes. Either may be null. */
  public static NewRecord ofBytes(byte[] key, byte[] value) {
    return new NewRecord(key == null ? null : key.clone(), value == null ? null : value.clone());
  }

  /** Adds a header, whose value may be null. A name can be repeated. */
  public NewRecord header(String name, String text) {
    return headerBytes(name, bytes(text));
  }

  /** Adds a header whose value is bytes. */
  public NewRecord headerBytes(String name, byte[] bytes) {
    Map<String, Object> header = new LinkedHashMap<>();
    header.put("name", name);
    put(header, "value", bytes);
    headers.add(header);
    return this;
  }

  /** Sets the partition. By default, the key chooses it as in the Java client, and a record without a key goes to 0. */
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
    Map<String, Object> json = super.toJson();
    put(json, "key", key);
    put(json, "value", value);
    json.put("headers", List.copyOf(headers));
    return json;
  }

  private static void put(Map<String, Object> json, String name, byte[] bytes) {
    if (bytes == null) {
      json.put(name, null);
    } else {
      json.put(name + "Base64", Base64.getEncoder().encodeToString(bytes));
    }
  }

  private static byte[] bytes(String text) {
    return text == null ? null : text.getBytes(UTF_8);
  }
}
