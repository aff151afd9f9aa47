package dev.ottla;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.ottla.junit.OttlaTest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
@OttlaTest(topics = "orders")
class AdministrationTest {
  private final Instant start = Instant.now();

  @BeforeEach
  void writeFourRecords(Ottla kafka) {
    kafka.createTopic("numbers");
    for (int n = 0; n < 4; n++) {
      kafka.produce("numbers", NewRecord.of(null, "" + n).timestamp(start.plusSeconds(n).toEpochMilli()));
    }
  }

  @Test
  void addsPartitions(Ottla kafka) {
    assertEquals(3, kafka.addPartitions("numbers", 2).partitionCount());
    assertEquals(4, kafka.increasePartitionsTo("numbers", 4).partitionCount());
  }

  @Test
  void trimsAndEmptiesATopic(Ottla kafka) {
    long first = kafka.records("numbers").get(0).offset();
    assertEquals(4, kafka.trimTopic("numbers", Trim.toLatest().dryRun()).get(0).deleted());
    assertEquals(List.of(new TrimmedPartition(0, first + 1, 1)), kafka.trimTopic("numbers", Trim.toOffset(first + 1)));
    kafka.trimTopic("numbers", Trim.toTimestamp(start.plusSeconds(2)).partition(0));
    assertEquals(List.of("2", "3"), kafka.records("numbers").stream().map(KafkaRecord::text).toList());
    kafka.emptyTopic("numbers");
    assertEquals(List.of(), kafka.records("numbers"));
  }

  @Test
  void seeksByAShiftAndToAnotherGroup(Ottla kafka) {
    kafka.seek("shifted", Seek.toLatest().topic("numbers"));
    assertEquals(3, kafka.seek("shifted", Seek.shiftBy(-3).dryRun()).get(0).lag());
    assertEquals(1, kafka.seek("shifted", Seek.shiftBy(-1)).get(0).lag());
    kafka.seek("audit", Seek.toGroup("shifted").topic("numbers"));
    assertEquals(1, kafka.group("audit").lag());
  }

  @Test
  void changesTheSettingsOfAGroup(Ottla kafka) {
    kafka.setGroupConfigs("a/b", Map.of("consumer.session.timeout.ms", Duration.ofSeconds(50)));
    List<ConfigEntry> own = kafka.groupConfigs("a/b").stream().filter(entry -> "group".equals(entry.source())).toList();
    assertEquals(List.of("50000"), own.stream().map(ConfigEntry::value).toList());
  }

  @Test
  void listsAndAbortsAnOpenTransaction(Ottla kafka) throws Exception {
    Map<String, Object> properties = kafka.producerProperties();
    properties.putAll(Map.of("transactional.id", "stuck", "transaction.timeout.ms", 600_000));
    try (KafkaProducer<String, String> producer = new KafkaProducer<>(properties)) {
      producer.initTransactions();
      producer.beginTransaction();
      long offset = producer.send(new ProducerRecord<>("orders", "open")).get().offset();
      kafka.produce("orders", null, "later");

      OpenTransaction open = kafka.transactions().stream().filter(each -> "stuck".equals(each.transactionalId())).toList().get(0);
      assertEquals(600_000, open.timeoutMs());
      assertEquals(List.of(new TransactionPartition("orders", 0, offset)), open.partitions());
      kafka.abortTransaction("stuck");
      assertEquals("later", kafka.awaitRecords("orders", 1).get(0).text());
      assertThrows(KafkaException.class, producer::commitTransaction);

      NewRecord aborted = kafka.records("orders", new RecordQuery().readUncommitted()).get(0).toNewRecord();
      OttlaException refusal = assertThrows(OttlaException.class, () -> kafka.produce("orders", aborted));
      assertTrue(refusal.getMessage().contains("would commit it"), refusal.getMessage());
    }
  }
}
