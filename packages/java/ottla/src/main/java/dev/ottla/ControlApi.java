package dev.ottla;

import static dev.ottla.JsonBinder.bind;
import static dev.ottla.JsonBinder.bindList;

import java.util.List;

/** The control API of a broker or a cluster. Every method is thread-safe, and fails with an {@link OttlaException}. */
public class ControlApi {
  private final ControlConnection http;

  ControlApi(ControlConnection http) {
    this.http = http;
  }

  /** Lists the topics, without Kafka's internal ones. */
  public List<TopicSummary> topics() {
    return bindList(http.get("/topics"), TopicSummary.class);
  }

  /** Creates a topic, and waits until every partition has a leader. */
  public TopicDetails createTopic(String name, int partitions) {
    return createTopic(new NewTopic(name).partitions(partitions));
  }

  /** Creates a topic, and waits until every partition has a leader. */
  public TopicDetails createTopic(NewTopic topic) {
    return bind(http.post("/topics", topic.toJson()), TopicDetails.class);
  }

  /** Returns to the state at startup. Clients stay connected, and offsets keep increasing. */
  public void reset() {
    http.post("/reset");
  }
}
