package dev.ottla;

import static dev.ottla.Failures.assertContains;
import static dev.ottla.Failures.assertFails;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.ottla.junit.OttlaTest;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(300)
@OttlaTest(topics = "orders")
class ControlApiTest {
  private final Ottla kafka;

  ControlApiTest(Ottla kafka) {
    this.kafka = kafka;
  }

  private List<String> values(String topic) {
    return kafka.records(topic).stream().map(KafkaRecord::text).toList();
  }

  private static ConfigEntry find(List<ConfigEntry> entries, String name) {
    return entries.stream().filter(entry -> entry.name().equals(name)).findFirst().orElseThrow();
  }

  @Test
  void keepsEveryByteOfARecord() {
    byte[] binary = {0, -1, -128};
    long timestamp = 1_700_000_000_123_456_789L;
    kafka.createTopic(new NewTopic("exact").config("message.timestamp.after.max.ms", Long.MAX_VALUE).records(
        NewRecord.ofBytes(binary, "{ \"é\": 1.0 }".getBytes(UTF_8)).timestamp(timestamp)
            .header("a", "1").header("a", "2").header("none", null).headerBytes("binary", binary),
        NewRecord.of("", null)));

    List<KafkaRecord> records = kafka.records("exact");
    KafkaRecord first = records.get(0);
    assertArrayEquals(binary, first.key());
    assertEquals("{ \"é\": 1.0 }", first.text());
    assertEquals(timestamp, first.timestamp());
    assertEquals(List.of("a", "a", "none", "binary"), first.headers().stream().map(KafkaRecord.Header::name).toList());
    assertEquals("2", first.header("a"));
    assertNull(first.headers().get(2).value());
    assertArrayEquals(binary, first.headers().get(3).value());
    assertEquals("", records.get(1).keyText());
    assertNull(records.get(1).value());

    kafka.produce("exact", first.toNewRecord());
    KafkaRecord copy = kafka.awaitRecords("exact", 3).get(2);
    assertEquals(first,
        new KafkaRecord("exact", 0, 0, copy.timestamp(), copy.key(), copy.value(), copy.headers(), null,
            null, null, null, null, null, null));
  }

  @Test
  void managesTopicsAndSettings() {
    TopicDetails created = kafka.createTopic(new NewTopic("audit").partitions(2).replicas(1)
        .config("cleanup.policy", List.of("compact", "delete")).config("retention.ms", Duration.ofHours(1)));
    assertEquals(Map.of("cleanup.policy", "compact,delete", "retention.ms", "3600000"), created.configs());
    assertEquals(new PartitionDetails(1, 1, List.of(1), List.of(1), 0L, 0L), created.partitions().get(1));
    assertTrue(kafka.topics().contains(new TopicSummary("audit", false, 2, 1)));
    kafka.waitFor(WaitCondition.topic("audit").leaders());

    kafka.setTopicConfigs("audit", Collections.singletonMap("retention.ms", null));
    assertEquals("default", find(kafka.topicConfigs("audit"), "retention.ms").source());
    kafka.setBrokerConfigs(Map.of("log.retention.ms", Long.MAX_VALUE));
    assertEquals("9223372036854775807", find(kafka.brokerConfigs(), "log.retention.ms").value());
    kafka.setBrokerConfigs(1, Map.of("log.retention.ms", 5000));
    assertEquals("broker", find(kafka.brokerConfigs(1), "log.retention.ms").source());
    kafka.setBrokerConfigs(1, Collections.singletonMap("log.retention.ms", null));
    kafka.setBrokerConfigs(Collections.singletonMap("log.retention.ms", null));

    kafka.deleteTopic("audit");
    assertFails("OTTLA_NOT_FOUND", "audit", () -> kafka.topic("audit"));
    assertFails("OTTLA_NOT_FOUND", "audit", () -> kafka.topicStatistics("audit"));
  }

  @Test
  void reportsBadInputWithItsCode() {
    assertFails("OTTLA_ALREADY_EXISTS", "orders", () -> kafka.createTopic("orders"));
    assertFails("OTTLA_INVALID_ARGUMENT", "partitions", () -> kafka.createTopic("none", -5));
    assertFails("OTTLA_INVALID_ARGUMENT", "Prodcue", () -> kafka.fault(new FaultRule().api("Prodcue")));
    assertFails("OTTLA_TIMEOUT", "orders", () -> kafka.awaitRecords("orders", 1, Duration.ofMillis(200)));
    assertFails("OTTLA_NOT_ENABLED", "brokers", () -> kafka.kill(1));
    assertFails("OTTLA_NOT_FOUND", "Partition 9", () -> kafka.leaderOf("orders", 9));
    assertFails("OTTLA_INVALID_ARGUMENT", "bob", () -> kafka.clientProperties("bob"));
    assertEquals("MESSAGE_TOO_LARGE",
        assertFails("OTTLA_INVALID_ARGUMENT", "max.message.bytes", () -> kafka.produce("orders", "a", "x".repeat(2 << 20)))
            .kafkaError());
    assertFails("OTTLA_LIMIT_EXCEEDED", "MiB", () -> kafka.produce("orders", "a", "x".repeat(40 << 20)));
  }

  @Test
  void browsesRecords() {
    kafka.createTopic(new NewTopic("log").records(NewRecord.of("one"), NewRecord.of("two"), NewRecord.of("three")));
    RecordPage page = kafka.browseRecords("log", new PageQuery().limit(2));
    assertEquals(List.of(2L, 1L), page.records().stream().map(BrowsedRecord::offset).toList());
    assertContains(kafka.exportRecords("log", new PageQuery().cursor(page.cursor())).lines(), "\"one\"");
    assertContains(kafka.exportRecordsAsBase64("log", new PageQuery().search("ONE")).lines(), "\"b25l\"");

    kafka.produce("log", null, "four");
    RecordTail tail = kafka.tailRecords("log", new TailQuery(page.position()).open(List.of(new RecordAddress(0, 0))));
    assertEquals("four", new String(tail.records().get(0).value().bytes(), UTF_8));
    assertEquals(new Content("dGg=", 5, true, null, null, null, null, null), kafka.recordAt("log", 0, 2, 2).value());
    assertEquals(4, kafka.topicStatistics("log").records());
    assertTrue(kafka.topicStatistics("log").lastWriteTime().isAfter(Instant.EPOCH));
    assertEquals(1, kafka.records("log", new RecordQuery().partition(0).max(1).readUncommitted()).size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"a/b c+d?é%", ".", "..", "[.]"})
  void managesAGroupWithAnyId(String group) {
    long offset = kafka.produce("orders", "a", "1").offset();
    assertEquals(offset + 1, kafka.seek(group, Seek.toLatest().topic("orders")).get(0).committedOffset());
    assertEquals(offset, kafka.seek(group, Seek.toTimestamp(Instant.EPOCH)).get(0).committedOffset());
    assertEquals(1, kafka.group(group).lag());
    assertEquals(List.of(group), kafka.groups().stream().map(GroupSummary::id).toList());
    assertEquals(List.of("orders"), kafka.groupOverviews().get(0).topics());
    kafka.deleteGroup(group);
    assertEquals(List.of(), kafka.groups());
  }

  @Test
  void followsAConsumer() {
    kafka.produce("orders", "a", "1");
    try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(kafka.consumerProperties("billing"))) {
      consumer.subscribe(List.of("orders"));
      assertEquals("1", consumer.poll(Duration.ofMinutes(2)).iterator().next().value());
      consumer.commitSync();
      kafka.waitFor(WaitCondition.group("billing").members(1).lag(0));
      assertTrue(kafka.clients().stream().anyMatch(client -> "apache-kafka-java".equals(client.softwareName())));

      GroupMember member = kafka.group("billing").members().get(0);
      assertEquals(List.of(new MemberAssignment("orders", List.of(0))), member.assignment());
      String cursor = kafka.eventPage(new EventQuery()).cursor();
      kafka.expireMember("billing", member.memberId());
      EventQuery query = new EventQuery().kind("member-left", "member-timed-out").after(cursor);
      assertEquals("billing", kafka.events(query.waitUpTo(Duration.ofMinutes(1))).get(0).group());
    }
  }

  @Test
  void injectsFaultsIntoAProducer() throws Exception {
    try (KafkaProducer<String, String> producer = new KafkaProducer<>(kafka.producerProperties())) {
      Fault refusal = kafka.fault(new FaultRule().api("Produce").topic("orders").error("NOT_ENOUGH_REPLICAS").times(2));
      assertFails("OTTLA_FAULT_NOT_HIT", "Produce", kafka::verifyFaults);
      producer.send(new ProducerRecord<>("orders", "retried")).get();
      assertEquals(2, refusal.hits());
      kafka.verifyFaults();

      try (Fault hold = kafka.fault(new FaultRule().api("Produce").hold().always())) {
        Future<RecordMetadata> sent = producer.send(new ProducerRecord<>("orders", "held"));
        assertEquals(1, hold.awaitHit().held());
        assertFalse(sent.isDone());
        hold.release();
        sent.get();
      }
      assertEquals(List.of(refusal.id()), kafka.faults().stream().map(FaultStatus::id).toList());
    }
    assertEquals(List.of("retried", "held"), values("orders"));
    assertTrue(kafka.faultChoices().errors().contains("NOT_ENOUGH_REPLICAS"));
  }

  @Test
  void advancesTime() {
    kafka.produce("orders", "a", "old");
    kafka.advance(Duration.ofDays(8));
    assertEquals(List.of(), values("orders"));
  }

  @Test
  void returnsToASnapshot() {
    kafka.produce("orders", "a", "saved");
    Snapshot snapshot = kafka.snapshot();
    kafka.produce("orders", "a", "later");
    kafka.produce("kept", "a", "kept");
    kafka.createTopic("newer");

    kafka.reset(new ResetOptions().snapshot(snapshot).deleteTopics(true).keepTopics("kept"));
    assertEquals(List.of("saved"), values("orders"));
    assertEquals(List.of("kept"), values("kept"));
    assertEquals(List.of("kept", "orders"), kafka.topics().stream().map(TopicSummary::name).toList());
    assertEquals(List.of(snapshot), kafka.snapshots());
    kafka.deleteSnapshot(snapshot);
    assertFails("OTTLA_NOT_FOUND", snapshot.id(), () -> kafka.reset(snapshot));
  }

  @Test
  void identifiesTheBroker() {
    assertEquals(System.getProperty("ottla.version"), kafka.version());
    assertEquals(kafka.clusterId(), kafka.info().clusterId());
    assertEquals(kafka.brokers().get(0).port(), kafka.cluster().brokers().get(0).port());
  }
}
