package dev.ottla.spring.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ottla.spring.EmbeddedOttla;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

/** This class uses nothing of Ottla but the annotation, so it also describes {@code @EmbeddedKafka}. */
@EmbeddedOttla(topics = {"first", "second", "third"})
class BrokerMethodsTest {
  private final EmbeddedKafkaBroker broker;

  BrokerMethodsTest(EmbeddedKafkaBroker broker) {
    this.broker = broker;
  }

  @Test
  void addsTopics() throws Exception {
    broker.addTopics("by-name");
    broker.addTopics(new NewTopic("sized", 5, (short) 1), new NewTopic("assigned", Map.of(0, List.of(0))));
    assertThat(broker.getTopics()).contains("first", "by-name", "sized", "assigned");
    assertThat(Clients.describe(broker.getBrokersAsString(), "by-name").partitions()).hasSize(2);
    assertThat(Clients.describe(broker.getBrokersAsString(), "sized").partitions()).hasSize(5);
    assertThat(Clients.describe(broker.getBrokersAsString(), "assigned").partitions()).hasSize(1);
  }

  @Test
  void rejectsTopicsThatCannotBeAdded() {
    assertThatThrownBy(() -> broker.addTopics("first"))
        .isInstanceOf(KafkaException.class)
        .hasRootCauseInstanceOf(TopicExistsException.class);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> broker.addTopics(new NewTopic("first", 1, (short) 1)))
        .withMessageContaining("topic already exists");
  }

  @Test
  void reportsTheResultOfEachTopic() {
    Map<String, Exception> results = broker.addTopicsWithResults("first", "fresh");
    assertThat(results).containsEntry("fresh", null).hasSize(2);
    assertThat(results.get("first")).hasCauseInstanceOf(TopicExistsException.class);
    assertThat(broker.addTopicsWithResults(new NewTopic("newer", 1, (short) 1))).containsEntry("newer", null);
  }

  @Test
  void consumesFromTheBeginning() throws Exception {
    Clients.send(broker, "first", "early");
    try (Consumer<String, String> consumer = Clients.consumer(broker)) {
      broker.consumeFromAnEmbeddedTopic(consumer, "first");
      assertThat(consumer.assignment()).hasSize(2);
      assertThat(Clients.receive(consumer, 1)).containsExactly("early");
    }
  }

  @Test
  void consumesFromTheEnd() throws Exception {
    Clients.send(broker, "second", "early");
    try (Consumer<String, String> consumer = Clients.consumer(broker)) {
      broker.consumeFromEmbeddedTopics(consumer, true, "second", "third");
      Clients.send(broker, "second", "late");
      Clients.send(broker, "third", "later");
      assertThat(Clients.receive(consumer, 2)).containsExactlyInAnyOrder("late", "later");
    }
  }

  @Test
  void consumesFromAllTopics() {
    assertThatThrownBy(() -> broker.addTopics("not valid")).hasRootCauseInstanceOf(InvalidTopicException.class);
    try (Consumer<String, String> consumer = Clients.consumer(broker)) {
      broker.consumeFromAllEmbeddedTopics(consumer);
      assertThat(consumer.assignment()).extracting(TopicPartition::topic).hasSameElementsAs(broker.getTopics());
    }
  }

  @Test
  void refusesToConsumeFromOtherTopics() {
    try (Consumer<String, String> consumer = Clients.consumer(broker)) {
      assertThatIllegalStateException()
          .isThrownBy(() -> broker.consumeFromEmbeddedTopics(consumer, "first", "other"))
          .withMessageContainingAll("[other]", "are not in embedded topic list");
    }
  }
}
