package dev.ottla;

import static dev.ottla.Failures.assertContains;
import static dev.ottla.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.ottla.junit.OttlaTest;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
@OttlaTest(topics = "orders")
class FiltersTest {
  private static final String LARGE = "value.total + 1 > 10 && headers.source == 'tést'";

  private static NewRecord order(String key, String value) {
    return NewRecord.of(key, value).header("source", "tést");
  }

  private static List<String> keys(List<KafkaRecord> records) {
    return records.stream().map(KafkaRecord::keyText).toList();
  }

  @BeforeEach
  void writeOrders(Ottla kafka) {
    kafka.produce("orders", order("a", "{\"total\":5}"), order("b", "{\"total\":20}"), order("c", "{\"note\":\"Müller\"}"),
        order("d", "{\"total\":30}"));
  }

  @Test
  void countsTheMatchesInReadsAndWaits(Ottla kafka) {
    assertEquals(List.of("b", "d"), keys(kafka.records("orders", new RecordQuery().filter(LARGE).atLeast(2))));
    WaitCondition large = WaitCondition.topic("orders").filter(LARGE);
    kafka.waitFor(large.atLeast(2));
    assertFails("OTTLA_TIMEOUT", "orders", () -> kafka.waitFor(large.atLeast(3).timeout(Duration.ofMillis(100))));
    assertFails("OTTLA_INVALID_ARGUMENT", "filter", () -> kafka.records("orders", new RecordQuery().filter("value.total >")));
  }

  @Test
  void waitsOnlyANamedTimeForAFirstMatch(Ottla kafka) {
    RecordQuery none = new RecordQuery().filter("value.total > 99");
    Instant start = Instant.now();
    assertEquals(List.of(), kafka.records("orders", none));
    assertTrue(Instant.now().isBefore(start.plusSeconds(30)));
    start = Instant.now();
    assertEquals(List.of(), kafka.records("orders", none.timeout(Duration.ofMillis(300))));
    assertTrue(Instant.now().isAfter(start.plusMillis(250)));
    assertFails("OTTLA_INVALID_ARGUMENT", "totl", () -> kafka.records("orders", new RecordQuery().filter("value.totl > 99")));
  }

  @Test
  void returnsColumnsMatchesAndFailures(Ottla kafka) {
    PageQuery query = new PageQuery().filter(LARGE).oldestFirst().columns("value.total", "value.note");
    RecordPage page = kafka.browseRecords("orders", query);
    assertEquals(Arrays.asList("20", null), page.records().get(0).columns());
    assertContains(page.failures().reasons().get(0).reason(), "total");
    assertEquals("Müller", kafka.browseRecords("orders", new PageQuery().search("müller")).records().get(0).match().text());
    assertEquals(2, kafka.exportRecords("orders", query).count());

    writeOrders(kafka);
    RecordTail tail = kafka.tailRecords("orders", new TailQuery(page.position()).filter(LARGE).columns("keyText"));
    assertEquals(List.of(List.of("d"), List.of("b")), tail.records().stream().map(BrowsedRecord::columns).toList());
    assertEquals(1, tail.failures().count());
  }

  @Test
  void copiesMatchesWithTheirKeysAndHeaders(Ottla kafka) {
    kafka.createTopic("retries", 3);
    Instant yesterday = Instant.now().minus(Duration.ofDays(1));
    assertEquals(0, kafka.copyRecords("orders", CopyOptions.to("retries").until(yesterday)).copied());
    assertEquals(4, kafka.copyRecords("orders", CopyOptions.to("retries").since(yesterday).dryRun()).copied());
    CopyResult result = kafka.copyRecords("orders", CopyOptions.to("retries").filter(LARGE).keepPartitions());
    assertEquals(List.of(2L, 4L, 1L), List.of(result.copied(), result.scanned(), result.failures().count()));
    assertEquals(List.of("b", "d"), keys(kafka.records("retries", new RecordQuery().partition(0).filter(LARGE))));
  }

  @Test
  void choosesThePartitioner(Ottla kafka) {
    ProduceOptions options = new ProduceOptions().partitioner("librdkafka");
    kafka.createTopic(new NewTopic("hashed").partitions(6).records(options, NewRecord.of("a", "1")));
    kafka.createTopic("copies", 6);
    assertEquals(1, kafka.copyRecords("hashed", CopyOptions.to("copies").dryRun()).notes().size());
    kafka.copyRecords("hashed", CopyOptions.to("copies").partitioner("librdkafka"));
    assertEquals(3, kafka.records("copies").get(0).partition());
  }

  @Test
  void compressesAndSpreadsRecords(Ottla kafka) {
    NewRecord large = NewRecord.of(null, "a".repeat(10_000));
    ProduceOptions options = new ProduceOptions().compression("zstd").spread();
    kafka.createTopic(new NewTopic("wide").partitions(2).records(options, large, large));
    assertEquals(1, kafka.records("wide", new RecordQuery().partition(1)).size());
    assertTrue(kafka.topicStatistics("wide").bytes() < 10_000);
  }
}
