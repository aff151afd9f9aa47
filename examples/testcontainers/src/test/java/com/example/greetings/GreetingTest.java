package com.example.greetings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ottla.FaultRule;
import dev.ottla.KafkaRecord;
import dev.ottla.Ottla;
import dev.ottla.testcontainers.OttlaContainer;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.test.annotation.DirtiesContext;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;

@Testcontainers
@SpringBootTest
@DirtiesContext
class GreetingTest {
  @Container @ServiceConnection
  static OttlaContainer kafka = new OttlaContainer().withOptions(ottla -> ottla.topic("names").topic("greetings"));

  @Test
  void greetsAfterAFailedWrite() {
    Ottla ottla = kafka.ottla();
    ottla.fault(new FaultRule().api("Produce").topic("greetings").disconnect());

    ottla.produce("names", "a", "world");

    assertThat(ottla.awaitRecords("greetings", 1, Duration.ofMinutes(1)))
        .extracting(KafkaRecord::text).containsExactly("Hello, world");
    ottla.verifyFaults();
  }
}
