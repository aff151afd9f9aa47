package dev.ottla;

import static dev.ottla.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.ottla.junit.OttlaTest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
@OttlaTest(topics = {"orders", "paid"})
class ChaosTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private static ChaosOptions crashes(ChaosOptions.Crash crash) {
    return new ChaosOptions().seed(7).kinds(ChaosKind.CRASH).crash(crash);
  }

  private static void commitUntilStopped(Ottla kafka, Chaos chaos) {
    try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(kafka.consumerProperties("billing"))) {
      for (long offset = 1; "running".equals(chaos.report().state()); offset++) {
        consumer.commitSync(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(offset)));
      }
    }
  }

  @Test
  void findsThatCrashesRepeatRecordsButLoseNone(Ottla kafka) throws IOException {
    try (Billing billing = new Billing(kafka); Chaos chaos = kafka.chaos(crashes(moment -> {
      assertEquals("billing", moment.group());
      billing.killAndRestart();
    }))) {
      for (int number = 0; number < 10; number++) {
        kafka.produce("orders", "order-" + number, "a");
      }
      ChaosReport report = chaos.stopAfter(2, PATIENCE);
      assertEquals(7, chaos.seed());
      assertEquals(ChaosKind.CRASH, report.faults().get(1).kind());
      assertEquals(report, kafka.chaosStatus().run());
      kafka.waitFor(WaitCondition.group("billing").lag(0).timeout(PATIENCE));
    }
    // The next test would otherwise wait for the killed member's session to expire.
    kafka.group("billing").members().forEach(member -> kafka.expireMember("billing", member.memberId()));
    DeliveryCheck check = DeliveryCheck.from("orders").to("paid");
    assertEquals(10, kafka.verifyDelivery(check).inputs());
    assertFails("OTTLA_DELIVERY_VIOLATED", "order-", () -> kafka.verifyDelivery(check.exactlyOnce()));
  }

  @Test
  void reportsAFailedCrashWhenItStops(Ottla kafka) {
    IOException failure = new IOException("no restart");
    try (Chaos chaos = kafka.chaos(crashes(moment -> {
      throw failure;
    }))) {
      commitUntilStopped(kafka, chaos);
      assertSame(failure, assertFails("OTTLA_REQUEST_FAILED", "no restart", () -> chaos.stopAfter(1000)).getCause());
    }
  }

  @Test
  void reportsAFailedAssertionWhenItCloses(Ottla kafka) {
    Chaos chaos = kafka.chaos(crashes(moment -> fail("no restart")));
    commitUntilStopped(kafka, chaos);
    assertEquals("no restart", assertThrows(AssertionError.class, chaos::close).getMessage());
  }

  @Test
  void endsOnlyAfterAValidStop(Ottla kafka) {
    try (Chaos chaos = kafka.chaos(crashes(moment -> {}).intensity(ChaosIntensity.HARSH))) {
      assertFails("OTTLA_INVALID_ARGUMENT", "afterFaults", () -> chaos.stopAfter(-1));
      assertFails("OTTLA_ALREADY_EXISTS", chaos.id(), kafka::chaos);
      assertFails("OTTLA_TIMEOUT", "seed 7", () -> chaos.stopAfter(1, Duration.ZERO));
      assertEquals("stopped", chaos.report().state());
    }
  }

  @Test
  void keepsIdsFromADatabaseExact(Ottla kafka) {
    List<Object> ids = List.of(Long.MAX_VALUE, new UUID(0, 7), "a");
    ids.forEach(id -> kafka.produce("orders", NewRecord.of("a").header("id", id.toString())));
    assertEquals(3, kafka.verifyDelivery(DeliveryCheck.from("orders").idHeader("id").ids(ids)).outputs());
  }

  @Test
  void matchesByAnExpression(Ottla kafka) {
    kafka.produce("orders", NewRecord.of("{\"id\":1}"), NewRecord.of("{\"id\":2}"));
    kafka.produce("paid", NewRecord.of("a").header("order", "2"));
    DeliveryReport report = kafka.verifyDelivery(
        DeliveryCheck.from("orders").to("paid").idExpression("value.id").outputIdHeader("order").filter("value.id > 1"));
    assertEquals(List.of(1L, 1L, 1L), List.of(report.inputs(), report.excluded(), report.outputs()));
  }

  @Test
  void advisesAgainstARiskySetting(Ottla kafka) {
    Map<String, Object> settings = kafka.producerProperties();
    settings.putAll(Map.of("acks", "1", "client.id", "hasty"));
    try (KafkaProducer<String, String> producer = new KafkaProducer<>(settings)) {
      producer.send(new ProducerRecord<>("orders", "a"));
    }
    assertTrue(kafka.advice().stream().anyMatch(each -> "hasty".equals(each.clientId()) && "acks".equals(each.setting())));
  }

  @Nested
  @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
  @OttlaTest(brokers = 3, emulate = "3.9")
  class WithoutAStop {
    @Test
    void runsUnderAnEmulation(Ottla kafka) {
      assertEquals("3.9", kafka.cluster().emulatedRelease());
      kafka.chaos();
    }

    @Test
    @Order(1)
    void losesTheRunWithItsBroker(Ottla kafka) {
      kafka.chaos();
      kafka.kill(1);
    }

    @AfterAll
    static void hasEndedWithItsTest(Ottla kafka) {
      assertEquals("stopped", kafka.chaosStatus().run().state());
    }
  }
}
