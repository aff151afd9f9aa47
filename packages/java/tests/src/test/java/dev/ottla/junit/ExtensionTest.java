package dev.ottla.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.ottla.FaultRule;
import dev.ottla.KafkaRecord;
import dev.ottla.NewRecord;
import dev.ottla.NewTopic;
import dev.ottla.Ottla;
import dev.ottla.TopicSummary;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs the static classes below in a launcher of their own, with parallel execution. */
class ExtensionTest {
  private static final Set<Ottla> SEEN = ConcurrentHashMap.newKeySet();

  static TestExecutionSummary run(Class<?>... classes) {
    String parallel = "junit.jupiter.execution.parallel.";
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request()
        .selectors(Stream.of(classes).map(DiscoverySelectors::selectClass).toList())
        .configurationParameter(parallel + "enabled", "true")
        .configurationParameter(parallel + "mode.default", "concurrent")
        .configurationParameter(parallel + "config.strategy", "fixed")
        .configurationParameter(parallel + "config.fixed.parallelism", "4")
        .build(), listener);
    return listener.getSummary();
  }

  static void assertPasses(int count, Class<?>... classes) {
    TestExecutionSummary summary = run(classes);
    summary.getFailures().forEach(failure -> fail(failure.getException()));
    assertEquals(count, summary.getTestsSucceededCount());
  }

  private static List<String> values(Ottla kafka, String topic) {
    return kafka.records(topic).stream().map(KafkaRecord::text).toList();
  }

  private static void useAlone(Ottla kafka) throws InterruptedException {
    SEEN.add(kafka);
    kafka.createTopic("own");
    kafka.produce("orders", "a", "1");
    Thread.sleep(30);
    assertEquals(List.of("1"), values(kafka, "orders"));
  }

  @OttlaTest(topics = "orders")
  static class First {
    @RepeatedTest(4)
    void isAlone(Ottla kafka) throws InterruptedException {
      useAlone(kafka);
    }
  }

  static class Inheriting extends First {}

  static class OnMethods {
    @RepeatedTest(2)
    @OttlaTest(topics = "orders")
    void isAlone(Ottla kafka) throws InterruptedException {
      useAlone(kafka);
    }
  }

  @Test
  void sharesOneBrokerBetweenParallelTests() {
    assertPasses(10, First.class, Inheriting.class, OnMethods.class);
    assertEquals(1, SEEN.size());
  }

  static class Seeds implements Consumer<Ottla.Builder> {
    @Override
    public void accept(Ottla.Builder builder) {
      builder.topic(new NewTopic("prices").records(NewRecord.of("seed")));
    }
  }

  @OttlaTest(topics = "orders", partitions = 2, config = "num.partitions = 3", users = "alice:a:b", tls = true,
      customizers = Seeds.class, keepTopics = "state")
  static class Configured {
    private static Ottla shared;

    @BeforeAll
    static void prepare(Ottla kafka) {
      shared = kafka;
      kafka.createTopic("for-the-class");
    }

    @RepeatedTest(2)
    void hasItsOptions(Ottla kafka, RepetitionInfo repetition) {
      kafka.produce("state", "a", "1");
      assertEquals(repetition.getCurrentRepetition(), values(kafka, "state").size());
      assertEquals(List.of("seed"), values(kafka, "prices"));
      kafka.produce("prices", null, "later");
      assertEquals(2, kafka.topic("orders").partitionCount());
      assertEquals(3, kafka.topic("for-the-class").partitionCount());
      assertEquals("SASL_SSL", kafka.clientProperties().get("security.protocol"));
      assertTrue(kafka.clientProperties().get("sasl.jaas.config").toString().contains("password=\"a:b\""));
    }

    @Nested
    class Inner {
      @Test
      void usesTheOuterBroker(Ottla kafka) {
        assertSame(shared, kafka);
      }

      @Test
      @OttlaTest(topics = "orders")
      void usesItsOwnOptions(Ottla kafka) {
        assertNotSame(shared, kafka);
        assertEquals(List.of("orders"), kafka.topics().stream().map(TopicSummary::name).toList());
      }
    }
  }

  @Test
  void appliesTheClosestAnnotation() {
    assertPasses(4, Configured.class);
  }

  @OttlaTest(topics = "payments")
  static class WithApplication {
    private static KafkaProducer<String, String> application;

    @BeforeAll
    static void start(Ottla kafka) {
      application = new KafkaProducer<>(kafka.producerProperties());
      application.partitionsFor("payments");
    }

    @AfterAll
    static void stop() {
      application.close();
    }

    @Test
    @OttlaTest(topics = "payments")
    void hasTheSameOptions() {}

    @Test
    @OttlaTest(topics = "orders")
    void seesNoOrder(Ottla kafka) {
      assertEquals(List.of(), values(kafka, "orders"));
    }
  }

  @Test
  void refusesABrokerThatTheApplicationDoesNotUse() {
    TestExecutionSummary summary = run(WithApplication.class);
    assertEquals(1, summary.getTestsSucceededCount());
    assertTrue(summary.getFailures().get(0).getException().getMessage().contains("a second broker"));
  }

  @OttlaTest(reset = false)
  static class WithoutReset {
    @RepeatedTest(3)
    void keepsRecordsUntilTheBrokerIsClosed(Ottla kafka, RepetitionInfo repetition) {
      kafka.produce("orders", "a", "1");
      boolean isSecond = repetition.getCurrentRepetition() == 2;
      assertEquals(isSecond ? 2 : 1, values(kafka, "orders").size());
      if (isSecond) {
        kafka.close();
      }
    }
  }

  @Test
  void canSkipTheResetAndReplacesAClosedBroker() {
    assertPasses(3, WithoutReset.class);
  }

  @OttlaTest(brokers = 3, topics = "orders", replicas = 3)
  static class Disrupting {
    @RepeatedTest(3)
    void startsWithEveryBroker(Ottla kafka, RepetitionInfo repetition) {
      assertEquals(3, kafka.topic("orders").partitions().get(0).isr().size());
      assertEquals(List.of(), values(kafka, "orders"));
      kafka.produce("orders", "a", "1");
      if (repetition.getCurrentRepetition() == 1) {
        kafka.kill(1);
        kafka.pause(2);
        kafka.isolate(3);
      } else if (repetition.getCurrentRepetition() == 2) {
        List.of(1, 2, 3).forEach(kafka::kill);
      }
    }
  }

  @Test
  void recoversAClusterAfterEachTest() {
    assertPasses(3, Disrupting.class);
  }

  @OttlaTest(topics = "orders")
  static class Failing {
    @Test
    void fails(Ottla kafka) {
      kafka.createTopic("evidence");
      kafka.fault(new FaultRule().api("Produce").topic("misspelled").error("NOT_ENOUGH_REPLICAS"));
      fail("on purpose");
    }
  }

  @Test
  void addsTheEventsToAFailure() {
    Throwable failure = run(Failing.class).getFailures().get(0).getException();
    assertEquals("on purpose", failure.getMessage());
    String events = failure.getSuppressed()[0].getMessage();
    assertTrue(events.startsWith("Ottla's report:\nWritten since this test began: "), events);
    assertTrue(events.matches("(?s).*evidence \\+0.*misspelled.*never hit.*topic-created: .*evidence.*"), events);
  }

  @OttlaTest(topics = "orders")
  static class TimingOut {
    @Test
    void waits(Ottla kafka) {
      kafka.awaitRecords("orders", 1, java.time.Duration.ofMillis(1));
    }
  }

  @Test
  void doesNotRepeatTheFactsOfATimedOutWait() {
    Throwable failure = run(TimingOut.class).getFailures().get(0).getException();
    assertTrue(failure.getMessage().contains("Written since this test began: orders +0"), failure.getMessage());
    String report = failure.getSuppressed()[0].getMessage();
    assertTrue(report.startsWith("Ottla's report:\nEvents:"), report);
  }

  @OttlaTest(config = "num.partitions")
  static class Misconfigured {
    @Test
    void neverRuns() {}
  }

  @Test
  void rejectsASettingWithoutAValue() {
    assertEquals("The config \"num.partitions\" of @OttlaTest must be name=value.",
        run(Misconfigured.class).getFailures().get(0).getException().getMessage());
  }
}
