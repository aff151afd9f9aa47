package dev.ottla;

import static dev.ottla.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.ottla.junit.OttlaTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import javax.security.auth.login.LoginException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@OttlaTest(topics = "orders", users = {"alice:secret", "bob:other"}, kerberos = true, acl = true)
class KerberosTest {
  private static void send(Map<String, Object> properties) throws ExecutionException, InterruptedException {
    // An idempotent producer could be denied its producer ID before it reaches the topic.
    properties.put("enable.idempotence", false);
    try (KafkaProducer<String, String> producer = new KafkaProducer<>(properties)) {
      producer.send(new ProducerRecord<>("orders", "a")).get();
    }
  }

  @Test
  void logsEachUserInWithGssapi(Ottla kafka) throws Exception {
    Map<String, Object> properties = kafka.producerProperties();
    assertEquals("GSSAPI", properties.get("sasl.mechanism"));
    assertEquals("100", properties.get("sasl.kerberos.min.time.before.relogin"));
    send(properties);

    properties.putAll(kafka.clientProperties("bob"));
    assertEquals("GSSAPI", properties.get("sasl.mechanism"));
    ExecutionException denied = assertThrows(ExecutionException.class, () -> send(properties));
    assertInstanceOf(TopicAuthorizationException.class, denied.getCause());
    kafka.addAcls(AclRule.producer("bob", "orders"));
    send(properties);
    assertEquals(2, kafka.records("orders").size());
  }

  @Test
  void reportsItsFiles(Ottla kafka) {
    KerberosFiles files = kafka.kerberos();
    KerberosFiles.User bob = files.users().get(1);
    assertEquals("bob@OTTLA.TEST", bob.principal());
    for (Path file : List.of(files.krb5ConfFile(), files.propertiesFile(), files.librdkafkaFile(), bob.keytabFile())) {
      assertTrue(Files.isRegularFile(file), file.toString());
    }
  }

  @Test
  void cannotLogInWhileTheKdcIsStopped(Ottla kafka) throws Exception {
    assertFalse(kafka.changeKdc(new KdcChange().running(false)).running());
    Throwable failure = assertThrows(KafkaException.class, () -> send(kafka.producerProperties()));
    while (failure instanceof KafkaException) {
      failure = failure.getCause();
    }
    assertInstanceOf(LoginException.class, failure);

    kafka.changeKdc(new KdcChange().running(true).ticketLifetime(Duration.ofMinutes(10)).renewLifetime(Duration.ZERO)
        .clockOffset(Duration.ofSeconds(-2)));
    assertEquals(new KdcStatus("OTTLA.TEST", kafka.kerberos().kdcAddress(), true, 600_000, 0, -2000), kafka.kdc());
    send(kafka.producerProperties());
  }

  @Test
  void alternatesBetweenBrokersInOneJvm(Ottla shared, @TempDir Path folder) throws Exception {
    Ottla.Builder builder =
        Ottla.builder().kerberos(true).tls(true).user("alice", "another").topic("orders").dataDir(folder.resolve("my data"));
    for (int i = 0; i < 2; i++) {
      try (Ottla other = builder.start()) {
        send(shared.producerProperties());
        send(other.producerProperties());
        assertEquals(i + 1, other.records("orders").size());
      }
      assertEquals(shared.kerberos().krb5ConfFile().toString(), System.getProperty("java.security.krb5.conf"));
    }
  }

  @Test
  @OttlaTest
  void hasNoKdcByDefault(Ottla kafka) {
    assertNull(kafka.kerberos());
    assertFails("OTTLA_NOT_ENABLED", "kerberos", kafka::kdc);
  }
}
