package example.billing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.ottla.FaultRule;
import dev.ottla.KafkaRecord;
import dev.ottla.Ottla;
import dev.ottla.WaitCondition;
import dev.ottla.junit.OttlaTest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The service starts once, and stays connected while the broker is reset before each test. */
@OttlaTest(topics = {"orders", "invoices", "rejected-orders"})
class BillingTest {
  private static Billing billing;
  private static Thread thread;

  @BeforeAll
  static void startService(Ottla kafka) {
    billing = new Billing(kafka.clientProperties());
    thread = new Thread(billing, "billing");
    thread.start();
    kafka.waitFor(WaitCondition.group("billing").members(1).timeout(Duration.ofMinutes(2)));
  }

  @AfterEach
  void awaitIdleService(Ottla kafka) {
    kafka.waitFor(WaitCondition.group("billing").lag(0));
  }

  @AfterAll
  static void stopService() throws InterruptedException {
    billing.stop();
    thread.join();
  }

  @Test
  void addsTheTax(Ottla kafka) {
    kafka.produce("orders", "order-1", "1000");

    KafkaRecord invoice = kafka.awaitRecords("invoices", 1).get(0);
    assertEquals("order-1", invoice.keyText());
    assertEquals("1200", invoice.text());
  }

  @Test
  void rejectsAnOrderWithoutAnAmount(Ottla kafka) {
    kafka.produce("orders", "order-2", "free");

    assertEquals("free", kafka.awaitRecords("rejected-orders", 1).get(0).text());
    assertEquals(List.of(), kafka.records("invoices"));
  }

  @Test
  void writesOneInvoiceWhenTheResponseIsLost(Ottla kafka) {
    kafka.fault(new FaultRule().api("Produce").topic("invoices").afterApplying().disconnect());
    kafka.produce("orders", "order-3", "500");

    kafka.waitFor(WaitCondition.group("billing").lag(0));
    kafka.verifyFaults();
    assertEquals(List.of("600"), kafka.awaitRecords("invoices", 1).stream().map(KafkaRecord::text).toList());
  }
}
