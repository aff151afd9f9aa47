package dev.ottla.spring.tests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ottla.BrokerAddress;
import dev.ottla.NewRecord;
import dev.ottla.NewTopic;
import dev.ottla.Ottla;
import dev.ottla.spring.EmbeddedOttla;
import dev.ottla.spring.EmbeddedOttlaBroker;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.config.TopicBuilder;

class OptionsTest {
  static class Seeds implements Consumer<Ottla.Builder> {
    @Override
    public void accept(Ottla.Builder builder) {
      builder.topic(new NewTopic("seeded").records(NewRecord.of("a", "1")));
    }
  }

  @Nested
  @EmbeddedOttla(emulate = "3.9", schemaRegistry = false, metricsPort = 0, customizers = Seeds.class, users = "alice:secret",
      kerberos = true)
  class OneBroker {
    @Test
    void hasTheOptions(EmbeddedOttlaBroker broker, Ottla kafka) {
      broker.addTopics(TopicBuilder.name("small").config("segment.bytes", "1024").build());
      assertThat(broker.getTopics()).containsExactly("seeded", "small");
      assertThat(kafka.brokers()).extracting(BrokerAddress::nodeId).containsExactly(0);
      assertThat(kafka.schemaRegistryUrl()).isNull();
      assertThat(kafka.metricsPort()).isPositive();
      assertThat(kafka.kerberos()).isNotNull();
    }
  }

  @Nested
  @EmbeddedOttla(count = 3, zeroBasedIds = true, reset = true)
  class Cluster {
    @RepeatedTest(2)
    void hasBrokerZeroInEveryTest(RepetitionInfo run, EmbeddedOttlaBroker broker, Ottla kafka) {
      String topic = "assigned" + run.getCurrentRepetition();
      broker.addTopics(TopicBuilder.name(topic).assignReplicas(0, List.of(0)).build());
      kafka.produce(topic, "a", "1");
      assertThat(kafka.leaderOf(topic, 0)).hasValue(0);
      kafka.kill(0);
    }
  }
}
