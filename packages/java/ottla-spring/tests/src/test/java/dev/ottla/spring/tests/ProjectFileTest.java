package dev.ottla.spring.tests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ottla.spring.EmbeddedOttla;
import dev.ottla.spring.EmbeddedOttlaBroker;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

@SpringJUnitConfig
@DirtiesContext
@EmbeddedOttla(project = "src/test/resources/ottla.yaml", topics = "orders")
class ProjectFileTest {
  @Configuration
  static class Empty {}

  @Test
  void theFileReplacesTheDefaults(@Autowired EmbeddedOttlaBroker broker, @Autowired Environment environment) {
    broker.addTopics("added");
    assertThat(broker.ottla().brokers()).hasSize(3);
    assertThat(broker.ottla().topic("orders").partitionCount()).isEqualTo(3);
    assertThat(broker.getPartitionsPerTopic()).isEqualTo(4);
    assertThat(environment.getProperty("spring.kafka.properties.security.protocol")).isEqualTo("SASL_SSL");
  }
}
