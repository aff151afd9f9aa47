package dev.ottla;

/**
 * How to write records, such as {@code new ProduceOptions().valueSchema("orders-value")}. The text of a key or a value
 * that a schema encodes must be JSON, unless the record comes from {@link NewRecord#ofValues}. Null stays null.
 */
public final class ProduceOptions extends Fields {
  /** Encodes nothing. */
  public ProduceOptions() {}

  /** Encodes each key with the latest version of a subject. */
  public ProduceOptions keySchema(String subject) {
    set("keySchema", subject);
    return this;
  }

  /** Encodes each key with the schema of this ID. */
  public ProduceOptions keySchema(int id) {
    set("keySchema", id);
    return this;
  }

  /** Names the Protobuf message of each key. The default is the first message of the schema. */
  public ProduceOptions keyMessage(String name) {
    set("keyMessage", name);
    return this;
  }

  /** Encodes each value with the latest version of a subject. */
  public ProduceOptions valueSchema(String subject) {
    set("valueSchema", subject);
    return this;
  }

  /** Encodes each value with the schema of this ID. */
  public ProduceOptions valueSchema(int id) {
    set("valueSchema", id);
    return this;
  }

  /** Names the Protobuf message of each value. The default is the first message of the schema. */
  public ProduceOptions valueMessage(String name) {
    set("valueMessage", name);
    return this;
  }

  /** Names the schema by its GUID in a header, instead of by its ID before the payload. */
  public ProduceOptions schemaIdInHeader() {
    set("schemaIdIn", "header");
    return this;
  }

  /** Compresses with {@code gzip}, {@code snappy}, {@code lz4} or {@code zstd}. The default is {@code none}. */
  public ProduceOptions compression(String codec) {
    set("compression", codec);
    return this;
  }

  /**
   * Hashes keys like {@code java} (the default), {@code librdkafka} or {@code sarama}, or like a value of librdkafka's
   * {@code partitioner} setting. It must match the topic's other producers, or a tombstone misses its key.
   */
  public ProduceOptions partitioner(String name) {
    set("partitioner", name);
    return this;
  }

  /** Distributes the records that have neither a key nor a partition round-robin. By default they go to partition 0. */
  public ProduceOptions spread() {
    set("spread", true);
    return this;
  }
}
