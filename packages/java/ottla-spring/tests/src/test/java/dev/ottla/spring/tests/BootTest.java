package dev.ottla.spring.tests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ottla.Ottla;
import dev.ottla.TopicSummary;
import dev.ottla.spring.EmbeddedOttla;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.core.env.Environment;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.condition.EmbeddedKafkaCondition;
import org.springframework.test.annotation.DirtiesContext;

@SpringBootTest(classes = BootTest.Application.class)
@DirtiesContext
@EmbeddedOttla(
    topics = {"${app.topic}", "${app.missing:fallback}"},
    partitions = 3,
    brokerProperties = {"message.max.bytes = ${app.retention}000", "", "auto.create.topics.enable=false"},
    brokerPropertiesLocation = "classpath:${app.file:broker}.properties",
    controlledShutdown = true,
    kraft = false,
    zookeeperPort = 2181,
    zkConnectionTimeout = 1,
    zkSessionTimeout = 1)
class BootTest {
  @SpringBootConfiguration
  @EnableAutoConfiguration
  static class Application {
    final BlockingQueue<String> received = new LinkedBlockingQueue<>();

    @KafkaListener(topics = "${app.topic}", groupId = "billing", properties = "isolation.level=read_committed")
    void listen(String value) {
      received.add(value);
    }
  }

  @Autowired EmbeddedKafkaBroker broker;
  @Autowired Ottla kafka;

  @Test
  void listenerReceivesTransaction(@Autowired KafkaTemplate<String, String> template, @Autowired Application app)
      throws Exception {
    template.executeInTransaction(operations -> operations.send("orders", "a", "12"));
    assertThat(app.received.poll(2, TimeUnit.MINUTES)).isEqualTo("12");
  }

  @Test
  void createsTopicsFromPlaceholders() {
    assertThat(broker.getTopics()).containsExactlyInAnyOrder("orders", "fallback");
    assertThat(broker.getPartitionsPerTopic()).isEqualTo(3);
    assertThat(kafka.topics())
        .containsExactlyInAnyOrder(new TopicSummary("orders", false, 3, 1), new TopicSummary("fallback", false, 3, 1));
  }

  @Test
  void brokerPropertiesOverrideTheFile() throws Exception {
    assertThat(Clients.setting(broker, "log.retention.hours")).isEqualTo("77");
    assertThat(Clients.setting(broker, "message.max.bytes")).isEqualTo("77000");
    assertThat(Clients.setting(broker, "auto.create.topics.enable")).isEqualTo("false");
    assertThat(Clients.setting(broker, "num.partitions")).isEqualTo("3");
  }

  @Test
  void publishesTheAddress(@Autowired Environment environment, @Qualifier("embeddedKafka") Object byName) {
    assertThat(environment.getProperty("spring.kafka.bootstrap-servers")).isEqualTo(kafka.bootstrapServers());
    assertThat(environment.getProperty("spring.embedded.kafka.brokers")).isEqualTo(broker.getBrokersAsString());
    assertThat(byName).isSameAs(broker);
  }

  @Nested
  class Inner {
    @Test
    void sharesTheOnlyBroker(@Autowired EmbeddedKafkaBroker inner) {
      assertThat(inner).isSameAs(broker);
      assertThat(EmbeddedKafkaCondition.getBroker()).isNull();
    }
  }

  @Nested
  @DirtiesContext
  @EmbeddedOttla(topics = {"orders", "own"})
  class InnerWithAnnotation {
    @Test
    void hasItsOwnBroker(@Autowired EmbeddedKafkaBroker inner) {
      assertThat(inner.getTopics()).containsExactlyInAnyOrder("orders", "own");
      assertThat(EmbeddedKafkaCondition.getBroker()).isNull();
    }
  }
}
