package com.example.billing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ottla.FaultRule;
import dev.ottla.KafkaRecord;
import dev.ottla.Ottla;
import dev.ottla.WaitCondition;
import dev.ottla.spring.EmbeddedOttla;
import java.time.Duration;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.utils.KafkaTestUtils;

@SpringBootTest
@EmbeddedOttla(topics = {"orders", "invoices"}, reset = true)
class OrderListenerTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @Autowired Ottla kafka;

  @Test
  void billsAnOrder() {
    kafka.produce("orders", "a", "1000");

    assertThat(kafka.awaitRecords("invoices", 1, TIMEOUT)).extracting(KafkaRecord::text).containsExactly("1200");
  }

  @Test
  void billsOnceIfTheResponseIsLost() {
    kafka.fault(new FaultRule().api("Produce").topic("invoices").afterApplying().disconnect());

    kafka.produce("orders", "b", "500");

    kafka.awaitRecords("invoices", 1, TIMEOUT);
    kafka.waitFor(WaitCondition.group("billing").lag(0).timeout(TIMEOUT));
    kafka.verifyFaults();
    assertThat(kafka.records("invoices")).extracting(KafkaRecord::text).containsExactly("600");
  }

  @Test
  void worksWithSpringsTestUtilities(
      @Autowired EmbeddedKafkaBroker broker, @Autowired KafkaTemplate<String, String> template) {
    try (Consumer<String, String> consumer = new KafkaConsumer<>(kafka.consumerProperties("test"))) {
      broker.consumeFromAnEmbeddedTopic(consumer, "invoices");

      template.send("orders", "c", "250");

      assertThat(KafkaTestUtils.getSingleRecord(consumer, "invoices").value()).isEqualTo("300");
    }
  }
}
