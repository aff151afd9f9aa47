package com.example.quarkus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.ottla.FaultRule;
import dev.ottla.Ottla;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@QuarkusTest
@QuarkusTestResource(OttlaResource.class)
@ExtendWith(OttlaResource.EachTest.class)
class OrderListenerTest {
  Ottla kafka;

  @Test
  void billsAnOrder() {
    kafka.produce("orders", "a", "1000");
    assertEquals("1200", kafka.awaitRecords("invoices", 1).get(0).text());
  }

  @Test
  void retriesAFailedWrite() {
    kafka.fault(new FaultRule().api("Produce").topic("invoices").error("NOT_ENOUGH_REPLICAS"));
    kafka.produce("orders", "b", "500");
    assertEquals("600", kafka.awaitRecords("invoices", 1).get(0).text());
    kafka.verifyFaults();
  }
}
