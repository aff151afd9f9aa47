package dev.ottla.spring.tests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ottla.FaultRule;
import dev.ottla.Ottla;
import dev.ottla.spring.EmbeddedOttla;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.test.annotation.DirtiesContext;

@SpringBootTest(classes = ResetTest.Application.class)
@DirtiesContext
@EmbeddedOttla(topics = "orders", reset = true, keepTopics = "${app.topic}", tls = true, acl = true,
    users = "alice:${app.missing:se:cret}")
class ResetTest {
  private static final Set<String> MEMBERS = new HashSet<>();

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Application {
    final BlockingQueue<String> received = new LinkedBlockingQueue<>();

    @Bean
    KafkaAdmin.NewTopics topics() {
      return new KafkaAdmin.NewTopics(TopicBuilder.name("own").partitions(3).build());
    }

    @KafkaListener(topics = "own", groupId = "billing")
    void listen(String value) {
      received.add(value);
    }
  }

  @RepeatedTest(3)
  void theListenerSurvives(RepetitionInfo run, @Autowired Ottla kafka, @Autowired Application app) throws Exception {
    assertThat(kafka.clientProperties()).containsEntry("security.protocol", "SASL_SSL");
    assertThat(kafka.faults()).isEmpty();
    assertThat(kafka.records("own")).isEmpty();
    assertThat(kafka.records("orders")).hasSize(run.getCurrentRepetition() - 1);
    String value = "run " + run.getCurrentRepetition();
    kafka.produce("own", "a", value);
    kafka.produce("orders", "a", value);
    assertThat(app.received.poll(2, TimeUnit.MINUTES)).isEqualTo(value);
    MEMBERS.add(kafka.group("billing").members().get(0).memberId());
    assertThat(MEMBERS).hasSize(1);
    kafka.fault(new FaultRule().api("Produce").error("NOT_ENOUGH_REPLICAS"));
  }
}
