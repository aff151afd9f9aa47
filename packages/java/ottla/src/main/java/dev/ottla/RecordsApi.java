package dev.ottla;

import static dev.ottla.ControlApi.DEFAULT_TIMEOUT;
import static dev.ottla.ControlApi.http;
import static dev.ottla.ControlConnection.topicPath;
import static dev.ottla.ControlConnection.withQuery;
import static dev.ottla.JsonBinder.bind;
import static dev.ottla.JsonBinder.bindList;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The methods of {@link ControlApi} that write and read records, and wait for topics and groups. */
public sealed interface RecordsApi permits ControlApi {
  /** Writes one record, and waits until all in-sync replicas have it. The key and the value may be null. */
  default RecordPosition produce(String topic, @Nullable String key, @Nullable String value) {
    return produce(topic, NewRecord.of(key, value)).get(0);
  }

  /** Writes records, and waits until all in-sync replicas have them. A call is not atomic. */
  default List<RecordPosition> produce(String topic, NewRecord... records) {
    return produce(topic, List.of(records));
  }

  /** Writes records, and waits until all in-sync replicas have them. A call is not atomic. */
  default List<RecordPosition> produce(String topic, List<NewRecord> records) {
    return produce(topic, new ProduceOptions(), records);
  }

  /** Writes records with schemas, compression or spreading. If one does not fit its schema, none is written. */
  default List<RecordPosition> produce(String topic, ProduceOptions options, NewRecord... records) {
    return produce(topic, options, List.of(records));
  }

  /** Writes records with schemas, compression or spreading. If one does not fit its schema, none is written. */
  default List<RecordPosition> produce(String topic, ProduceOptions options, List<NewRecord> records) {
    Map<String, Object> query = options.toJson();
    List<?> body = records.stream().map(each -> each.toJson(query)).toList();
    return bindList(http(this).post(withQuery(topicPath(topic) + "/records", query), body), RecordPosition.class);
  }

  /** Reads the committed records that a topic has now, without joining a group. */
  default List<KafkaRecord> records(String topic) {
    return records(topic, new RecordQuery());
  }

  /** Reads a topic from the start. Partitions are merged by timestamp, and each keeps its order. */
  default List<KafkaRecord> records(String topic, RecordQuery query) {
    Map<String, Object> parameters = withTimeout(query);
    // With a count, even of 0, the default time does not make the call wait for a record.
    if (!query.toJson().containsKey("timeoutMs")) {
      parameters.putIfAbsent("atLeast", 0);
    }
    parameters.put("encoding", "base64");
    List<?> records = (List<?>) http(this).get(topicPath(topic) + "/records", parameters);
    return records.stream().map(KafkaRecord::fromJson).toList();
  }

  /** Waits up to 30 seconds until a topic has at least this many records, and returns all of them. */
  default List<KafkaRecord> awaitRecords(String topic, int atLeast) {
    return awaitRecords(topic, atLeast, DEFAULT_TIMEOUT);
  }

  /** Waits until a topic has at least this many records, and returns all of them. */
  default List<KafkaRecord> awaitRecords(String topic, int atLeast, Duration timeout) {
    return records(topic, new RecordQuery().atLeast(atLeast).timeout(timeout));
  }

  /** Copies records to another topic with their keys and headers, and logs the notes as warnings. A call is not atomic. */
  default CopyResult copyRecords(String topic, CopyOptions options) {
    Map<String, Object> json = options.toJson();
    while (true) {
      Map<?, ?> step = (Map<?, ?>) http(this).post(topicPath(topic) + "/copy", json);
      if (step.get("cursor") == null) {
        CopyResult result = bind(step, CopyResult.class);
        result.notes().forEach(note -> System.getLogger("dev.ottla").log(System.Logger.Level.WARNING, note));
        return result;
      }
      json.put("cursor", step.get("cursor"));
    }
  }

  /** Waits until a group or a topic meets a condition. After a timeout, the exception says what was seen instead. */
  default void waitFor(WaitCondition condition) {
    http(this).post("/wait", withTimeout(condition));
  }

  private static Map<String, Object> withTimeout(Fields fields) {
    Map<String, Object> json = fields.toJson();
    json.putIfAbsent("timeoutMs", DEFAULT_TIMEOUT);
    return json;
  }
}
