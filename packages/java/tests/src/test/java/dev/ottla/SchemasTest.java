package dev.ottla;

import static dev.ottla.Failures.assertContains;
import static dev.ottla.Failures.assertFails;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.ottla.junit.OttlaTest;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.net.Proxy;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
@OttlaTest(resetSchemas = true)
class SchemasTest {
  private static final String ORDER = """
      {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}, {"name": "tag", "type": "bytes"},
        {"name": "price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 30, "scale": 2}}]}""";
  private static final RecordQuery DECODED = new RecordQuery().decode();

  @Test
  void evolvesASubject(Ottla kafka) {
    String subject = "shop/orders";
    int id = kafka.registerSchema(subject, NewSchema.avro(ORDER)).id();
    assertEquals(List.of(new SubjectSummary(subject, 1, id, SchemaType.AVRO)), kafka.schemas());

    NewSchema longer = NewSchema.avro(ORDER.replace("[", "[{\"name\": \"note\", \"type\": \"string\"}, "));
    SchemaCheck check = kafka.checkSchema(subject, longer);
    assertFalse(check.compatible());
    assertContains(check.messages().get(0), "note");
    assertFails("OTTLA_INVALID_ARGUMENT", "note", () -> kafka.registerSchema(subject, longer));

    kafka.setCompatibility(subject, CompatibilityLevel.FORWARD);
    assertEquals(2, kafka.registerSchema(subject, longer).version());
    SchemaDetails first = kafka.schema(subject, 1);
    assertEquals(List.of(id, List.of(1, 2), CompatibilityLevel.FORWARD),
        List.of(first.id(), first.versions(), first.compatibility()));
    kafka.setCompatibility(subject, null);
    kafka.deleteSubject(subject, new DeleteSubjectOptions().version(2).permanent(true));
    assertEquals(List.of(1), kafka.schema(subject).versions());
    assertEquals(CompatibilityLevel.BACKWARD, kafka.schema(subject).compatibility());
    kafka.deleteSubject(subject);
    assertFails("OTTLA_NOT_FOUND", subject, () -> kafka.schema(subject));
  }

  @Test
  void usesTheSubjectOfATopicWithoutAnOption(Ottla kafka) {
    kafka.registerSchema("events-value",
        NewSchema.protobuf("syntax = \"proto3\"; message First { int32 n = 1; } message Second { int32 n = 1; }"));
    kafka.registerSchema("events-key", NewSchema.avro("\"string\""));
    kafka.produce("events", NewRecord.ofValues("a", Map.of("n", 1)), NewRecord.of("b", "{\"n\":2}"));
    kafka.produce("events", new ProduceOptions().valueMessage("Second"), NewRecord.ofValues("c", Map.of("n", 3)));
    kafka.produce("events", new ProduceOptions().valueSchema("events-value"), kafka.records("events").get(2).toNewRecord());

    List<KafkaRecord> records = kafka.records("events");
    assertEquals(List.of("a", "b", "c", "c"), records.stream().map(KafkaRecord::decodedKey).toList());
    assertEquals(Map.of("n", 1L), records.get(0).decodedValue());
    assertEquals("{\"n\":2}", records.get(1).text());
    assertEquals("Second", records.get(3).valueSchema().message());
  }

  @Test
  void keepsNumbersExact(Ottla kafka) {
    int id = kafka.registerSchema("orders-value", NewSchema.avro(ORDER)).id();
    kafka.registerSchema("orders-key", NewSchema.avro("\"string\""));
    String price = "12345678901234567890.10";
    Object value = Map.of("id", Long.MAX_VALUE, "price", new BigDecimal(price), "tag", new byte[] {-1});
    kafka.produce("orders", new ProduceOptions().keySchema("orders-key").valueSchema(id),
        NewRecord.ofValues("a", value), NewRecord.of("\"a\"", null));

    List<KafkaRecord> records = kafka.records("orders", DECODED);
    KafkaRecord order = records.get(0);
    assertEquals(List.of("a", "a"), records.stream().map(KafkaRecord::decodedKey).toList());
    assertEquals(Map.of("id", Long.MAX_VALUE, "price", price, "tag", "ÿ"), order.decodedValue());
    assertEquals(new RecordSchema(id, SchemaType.AVRO, null, null), order.valueSchema());
    assertNull(records.get(1).value());
    assertEquals(order.decodedValueJson(), kafka.decodedRecordAt("orders", 0, order.offset()).value().decodedJson());
    assertEquals(1, kafka.browseRecords("orders", new PageQuery().search("67890.10").decode()).records().size());

    kafka.registerSchema("any", NewSchema.json("{}"));
    kafka.produce("copies", new ProduceOptions().valueSchema("any"), order.toNewRecord(), NewRecord.of("1.00000000000000000001"));
    List<KafkaRecord> copies = kafka.records("copies", DECODED);
    assertArrayEquals(order.key(), copies.get(0).key());
    assertEquals(List.of(order.decodedValue(), new BigDecimal("1.00000000000000000001")),
        copies.stream().map(KafkaRecord::decodedValue).toList());
  }

  @Test
  void namesAProtobufMessageInAHeader(Ottla kafka) {
    String proto = "syntax = \"proto3\"; package shop; message First {} message Second { int64 id = 1; }";
    int id = kafka.registerSchema("events", NewSchema.protobuf(proto)).id();
    ProduceOptions options = new ProduceOptions().valueSchema("events").valueMessage("shop.Second").schemaIdInHeader();
    kafka.createTopic(new NewTopic("events").records(options, NewRecord.of("{\"id\": 9223372036854775807}")));
    KafkaRecord event = kafka.records("events", DECODED).get(0);
    assertEquals(Map.of("id", "9223372036854775807"), event.decodedValue());
    assertEquals(new RecordSchema(id, SchemaType.PROTOBUF, "shop.Second", "header"), event.valueSchema());
  }

  @Test
  void explainsBadRecords(Ottla kafka) {
    int id = kafka.registerSchema("totals", NewSchema.json("{\"required\": [\"total\"]}")).id();
    ProduceOptions options = new ProduceOptions().valueSchema("totals");
    NewRecord broken = NewRecord.ofBytes(null, new byte[] {0, 0, 0, 0, (byte) id, '{'});
    assertFails("OTTLA_INVALID_ARGUMENT", "value.total is required", () -> kafka.produce("totals", options, NewRecord.of("{}")));
    assertFails("OTTLA_INVALID_ARGUMENT", "must be JSON", () -> kafka.produce("totals", options, NewRecord.of("a")));
    assertFails("OTTLA_INVALID_ARGUMENT", "raw bytes", () -> kafka.produce("totals", options, broken));
    kafka.produce("totals", broken);
    assertContains(kafka.records("totals", DECODED).get(0).valueError(), "not valid JSON");
  }

  @Test
  void startsWithSchemasAndRestoresThem() throws IOException {
    Ottla.Builder builder = Ottla.builder().registryPort(0).schema("z", NewSchema.avro(ORDER))
        .schema("a", NewSchema.avro("{\"type\": \"array\", \"items\": \"Order\"}").reference("Order", "z", -1))
        .topic(new NewTopic("lists").records(new ProduceOptions().valueSchema("a"), NewRecord.of("[]")));
    try (Ottla kafka = builder.start()) {
      assertEquals(List.of(), kafka.records("lists", DECODED).get(0).decodedValue());
      assertEquals(List.of(new SubjectVersion("a", 1)), kafka.schema("z").referencedBy());
      kafka.registerSchema("later", NewSchema.avro("\"int\""));
      kafka.reset();
      assertEquals(3, kafka.schemas().size());
      kafka.reset(new ResetOptions().schemas(true));
      assertEquals(Map.of("schema.registry.url", kafka.schemaRegistryUrl()), kafka.schemaRegistryProperties());
      URI subjects = URI.create(kafka.schemaRegistryUrl() + "/subjects");
      try (InputStream in = subjects.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
        assertEquals("[\"a\",\"z\"]", new String(in.readAllBytes(), UTF_8));
      }
    }
  }

  @Test
  void givesSerializersTheLoginAndTheCertificate() {
    try (Ottla kafka = Ottla.builder().tls(true).user("alice", "secret").start()) {
      Map<String, Object> properties = kafka.schemaRegistryProperties();
      assertContains(kafka.schemaRegistryUrl(), "https://");
      assertEquals("alice:secret", properties.get("basic.auth.user.info"));
      assertEquals(kafka.caCertificate(), properties.get("schema.registry.ssl.truststore.certificates"));
    }
  }

  @Test
  void canBeOff() {
    try (Ottla kafka = Ottla.builder().schemaRegistry(false).start()) {
      assertEquals(Map.of(), kafka.schemaRegistryProperties());
      assertFails("OTTLA_NOT_ENABLED", "registry", kafka::schemas);
    }
  }
}
