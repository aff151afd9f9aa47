package dev.ottla.junit;

import static dev.ottla.junit.ExtensionTest.assertPasses;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.ottla.Fault;
import dev.ottla.FaultRule;
import dev.ottla.Ottla;
import dev.ottla.OttlaException;
import dev.ottla.WaitCondition;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Checks which tests overlap, when brokers stop, and that a timeout ends a call. */
class SchedulingTest {
  private static final CyclicBarrier BOTH = new CyclicBarrier(2);
  private static final List<Ottla> USED = new CopyOnWriteArrayList<>();

  @OttlaTest(topics = "left")
  static class Left {
    @Test
    void meetsTheOther(Ottla kafka) throws Exception {
      USED.add(kafka);
      BOTH.await(2, TimeUnit.MINUTES);
    }
  }

  @OttlaTest(topics = "right")
  static class Right extends Left {}

  @OttlaTest(topics = "up")
  static class Up extends Left {}

  @OttlaTest(topics = "down")
  static class Down extends Left {}

  @OttlaTest(keepTopics = "state")
  static class Keeping extends Left {}

  @Test
  void overlapsDifferentBrokersAndStopsIdleOnes() {
    assertPasses(2, Left.class, Keeping.class);
    assertPasses(2, Right.class, Up.class);
    assertPasses(2, Down.class, Up.class);
    assertEquals(1, USED.subList(0, 2).stream().filter(Ottla::isRunning).count());
    assertEquals(4, USED.stream().distinct().filter(Ottla::isRunning).count());
    assertPasses(2, Left.class, Up.class);
  }

  @OttlaTest(topics = "up")
  @Execution(ExecutionMode.CONCURRENT)
  static class Concurrent {
    @RepeatedTest(4)
    void isAlone(Ottla kafka) {
      kafka.produce("orders", "a", "1");
      assertEquals(1, kafka.records("orders").size());
    }

    @Test
    @OttlaTest(topics = "left")
    void needsASecondBroker(Ottla kafka) {
      isAlone(kafka);
    }
  }

  @OttlaTest(topics = "left")
  static class Crossed extends Concurrent {
    @Test
    @OttlaTest(topics = "up")
    void needsTheOtherBroker(Ottla kafka) {
      isAlone(kafka);
    }
  }

  @Test
  void separatesClassesThatNeedEachOthersBrokers() {
    assertPasses(11, Concurrent.class, Crossed.class);
  }

  @OttlaTest(topics = "up")
  static class TimingOut {
    @Test
    @Timeout(1)
    void waits(Ottla kafka) {
      kafka.awaitRecords("up", 1);
    }
  }

  @Test
  void endsAWaitAtTheTimeout() {
    Throwable failure = ExtensionTest.run(TimingOut.class).getFailures().get(0).getException();
    assertInstanceOf(TimeoutException.class, failure);
    assertEquals("OTTLA_INTERRUPTED", ((OttlaException) failure.getSuppressed()[0]).code());
  }

  @Test
  @OttlaTest(topics = "up")
  void interruptsOtherCallsButStillRemovesAFault(Ottla kafka) {
    try (Fault fault = kafka.fault(new FaultRule().api("Heartbeat").hold())) {
      for (Executable call : List.<Executable>of(fault::awaitHit, () -> kafka.waitFor(WaitCondition.group("g").members(1)))) {
        CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS).execute(Thread.currentThread()::interrupt);
        assertEquals("OTTLA_INTERRUPTED", assertThrows(OttlaException.class, call).code());
        assertTrue(Thread.interrupted());
      }
      Thread.currentThread().interrupt();
      assertEquals("OTTLA_INTERRUPTED", assertThrows(OttlaException.class, kafka::topics).code());
    }
    assertTrue(Thread.interrupted());
    assertEquals(List.of(), kafka.faults());
  }
}
