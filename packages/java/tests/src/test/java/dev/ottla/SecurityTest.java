package dev.ottla;

import static dev.ottla.Acl.Operation.READ;
import static dev.ottla.Acl.Operation.WRITE;
import static dev.ottla.Failures.assertFails;
import static dev.ottla.ScramUser.Mechanism.SCRAM_SHA_512;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.ottla.junit.OttlaTest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
@OttlaTest(topics = "orders", users = "admin:secret", acl = true, customizers = SecurityTest.CarolConsumes.class)
class SecurityTest {
  static class CarolConsumes implements Consumer<Ottla.Builder> {
    @Override
    public void accept(Ottla.Builder builder) {
      builder.acls(AclRule.consumer("carol", "orders", "billing"));
    }
  }

  private static void send(Ottla kafka, String user) throws ExecutionException, InterruptedException {
    Map<String, Object> properties = kafka.producerProperties();
    properties.putAll(kafka.clientProperties(user));
    // An idempotent producer could be denied its producer ID before it reaches the topic.
    properties.put("enable.idempotence", false);
    try (KafkaProducer<String, String> producer = new KafkaProducer<>(properties)) {
      producer.send(new ProducerRecord<>("orders", user)).get();
    }
  }

  @Test
  void listsAndChecksTheAclsOfTheStart(Ottla kafka) {
    Acl read = new Acl("User:carol", "*", Acl.Permission.ALLOW, READ, Acl.ResourceType.GROUP, "billing", Acl.PatternType.LITERAL);
    assertEquals(List.of(read), kafka.acls(new AclFilter().resourceType(Acl.ResourceType.GROUP)));
    assertEquals(3, kafka.acls(new AclFilter().principal("carol")).size());
    assertEquals(read, kafka.checkAcl(new AclQuery("carol", READ).group("billing")).acl());
    assertFalse(kafka.checkAcl(new AclQuery("carol", WRITE).topic("orders")).allowed());
  }

  @Test
  void appliesAddedAndRemovedAclsToAClient(Ottla kafka) throws Exception {
    kafka.setUser("bob", "a \"quoted\" password");
    kafka.addAcls(AclRule.producer("bob", "orders"));
    List<Acl> denial = kafka.addAcls(AclRule.deny("bob", WRITE).topic("ord").prefixed().host("127.0.0.1"));
    ExecutionException denied = assertThrows(ExecutionException.class, () -> send(kafka, "bob"));
    assertInstanceOf(TopicAuthorizationException.class, denied.getCause());
    assertEquals(denial, kafka.removeAcls(denial));
    send(kafka, "bob");
    assertEquals(3, kafka.removeAcls(AclRule.producer("bob", "orders")).size());
  }

  @Test
  void logsInWithTheOnlyMechanismOfAUser(Ottla kafka) throws Exception {
    kafka.setUser("dave", "secret", new UserOptions().mechanism(SCRAM_SHA_512).iterations(5000));
    ScramUser dave = new ScramUser("dave", List.of(new ScramCredential(SCRAM_SHA_512, 5000)));
    assertTrue(kafka.users().contains(dave));
    OttlaException refused =
        assertFails("OTTLA_INVALID_ARGUMENT", "4096", () -> kafka.setUser("dave", "hunter2", new UserOptions().iterations(1)));
    assertFalse(refused.toString().contains("hunter2"));
    kafka.addAcls(AclRule.producer("dave", "orders"));
    send(kafka, "dave");

    kafka.deleteUser("dave");
    assertFalse(kafka.users().contains(dave));
    assertFails("OTTLA_INVALID_ARGUMENT", "admin", () -> kafka.clientProperties("dave"));
  }

  @Test
  void setsAndRemovesQuotas(Ottla kafka) {
    QuotaEntity entity = new QuotaEntity().user("erin").clientId(QuotaEntity.DEFAULT);
    kafka.setQuotas(entity, Map.of("producer_byte_rate", 1024, "request_percentage", 12.5));
    Map<String, Double> limits = Map.of("producer_byte_rate", 1024.0, "request_percentage", 12.5);
    assertEquals(List.of(new ClientQuota("erin", "<default>", null, limits)), kafka.quotas());
    kafka.removeQuotas(entity, "producer_byte_rate", "request_percentage");
    assertEquals(List.of(), kafka.quotas());
  }
}
