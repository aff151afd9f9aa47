package com.example.micronaut;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.ottla.FaultRule;
import io.micronaut.test.extensions.junit5.annotation.MicronautTest;
import org.junit.jupiter.api.Test;

@MicronautTest
class OrderListenerTest extends OttlaTestBase {
  @Test
  void billsAnOrder() {
    KAFKA.produce("orders", "a", "1000");
    assertEquals("1200", KAFKA.awaitRecords("invoices", 1).get(0).text());
  }

  @Test
  void retriesAFailedWrite() {
    KAFKA.fault(new FaultRule().api("Produce").topic("invoices").error("NOT_ENOUGH_REPLICAS"));
    KAFKA.produce("orders", "b", "500");
    assertEquals("600", KAFKA.awaitRecords("invoices", 1).get(0).text());
    KAFKA.verifyFaults();
  }
}
